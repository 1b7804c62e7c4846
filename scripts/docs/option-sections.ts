/** The classes and interfaces that docs/reference/options.md describes. */

export interface OptionSection {
  readonly name: string;
  /** For an interface: its type in an example's module, which has the imports of `docstring-examples.ts`. */
  readonly argument?: string;
  readonly file: string;
  readonly title: string;
  readonly text: string;
  /** @default the options in the order of the source */
  readonly groups?: readonly OptionGroup[];
}

interface OptionGroup {
  readonly title: string;
  readonly text: string;
  readonly methods: readonly string[];
}

const operatorGroups: readonly OptionGroup[] = [
  {
    title: 'Reconcile and clean up',
    text: 'The handlers get a [`ctx`](context.md). The guide covers [deletion](../guide/deletion.md).',
    methods: ['reconcile', 'onDelete', 'withFinalizer', 'degradedCondition', 'pausable'],
  },
  {
    title: 'Own, watch and read other objects',
    text: 'These calls also grant the [RBAC permissions](security.md#permissions). The guide covers [children](../guide/children.md) and [watches](../guide/watches.md).',
    methods: ['owns', 'adoptExisting', 'watches', 'caches', 'index', 'uses', 'source'],
  },
  {
    title: 'Select objects and changes',
    text: 'By default, an operator reconciles its kind in all namespaces, on every change except one of the status.',
    methods: ['namespaces', 'namespaceSelector', 'selector', 'where'],
  },
  {
    title: 'Schedule and limit reconciles',
    text: '[Reconciling](reconciling.md#scheduling) has the rules of the queue.',
    methods: ['requeueAfter', 'errorRequeue', 'queue', 'timeout', 'writeTimeout'],
  },
  {
    title: 'Serve admission webhooks',
    text: 'The guide covers [webhooks](../guide/webhooks.md).',
    methods: ['defaults', 'validate', 'mutate'],
  },
  {
    title: 'Share a kind, or take one over',
    text: '[Several controllers](../how-to/several-controllers.md) explains both.',
    methods: ['named', 'fieldManager', 'adoptFrom'],
  },
  {
    title: 'Observe',
    text: '[Monitor](../how-to/alerts.md) covers the alerts and the log lines. You can [use your own logger](environment.md#use-your-own-logger).',
    methods: ['probes', 'metrics', 'logger'],
  },
  {
    title: 'Deploy and run',
    text: 'The guide covers [deploying](../guide/deploying.md) and [leader election](../guide/high-availability.md). [`.manifests()`](#operatormanifestsoptions) and [`.run()`](#runoptions) end the chain.',
    methods: ['deployAs', 'withLeaderElection', 'drainTimeout'],
  },
];

export const optionSections: readonly OptionSection[] = [
  {
    name: 'Operator',
    file: 'packages/internal/operator-core/src/operator.ts',
    title: '`Operator.for(kind)`',
    text: 'One controller. Each call returns a new operator, and nothing happens before `.run()`. Make a variant, such as one with leader election, only where it runs: an unused copy looks like a forgotten result, and gets a warning.',
    groups: operatorGroups,
  },
  {
    name: 'QueueOptions',
    argument: 'fromOperator.QueueOptions',
    file: 'packages/internal/operator-core/src/operator.ts',
    title: '`.queue(options)`',
    text: 'How many reconciles start, and when.',
  },
  {
    name: 'RunOptions',
    argument: 'fromOperator.RunOptions',
    file: 'packages/internal/operator-core/src/operator-settings.ts',
    title: '`.run(options)`',
    text: 'Runs an operator or a manager until SIGTERM or SIGINT, and resolves after the shutdown.',
  },
  {
    name: 'CustomResourceOptions',
    argument: 'Parameters<typeof fromOperator.customResource>[0]',
    file: 'packages/builders/src/crd/custom-resource-options.ts',
    title: '`customResource(options)`',
    text: 'Defines a custom resource. It also accepts the options of the next section, which then describe `version`.',
  },
  {
    name: 'VersionOptions',
    argument: 'Parameters<typeof fromOperator.customResource>[0]',
    file: 'packages/builders/src/crd/custom-resource-options.ts',
    title: '`customResource({ versions })`',
    text: 'The options of each version of a kind.',
  },
  {
    name: 'Manager',
    file: 'packages/internal/operator-core/src/manager.ts',
    title: '`new Manager({ name })`',
    text: 'Several operators in one process, which share one client, cache, leader election and probe port. Their own settings for these are ignored.',
  },
  {
    name: 'RaftConfig',
    file: 'packages/internal/leader-election/src/raft/raft-config.ts',
    title: '`new RaftConfig(clusterName)`',
    text: 'For `.withLeaderElection()`: three replicas or more elect their leader among themselves.',
  },
  {
    name: 'LeaseElection',
    file: 'packages/internal/leader-election/src/lease/lease-election.ts',
    title: '`new LeaseElection(name)`',
    text: 'For `.withLeaderElection()`: the replicas elect their leader through a Lease.',
  },
  {
    name: 'DeployOptions',
    argument: 'fromOperator.DeployOptions',
    file: 'packages/internal/operator-core/src/manifests/deploy-options.ts',
    title: '`operator.manifests(options)`',
    text: '`k8sop manifests --help` lists the corresponding flags.',
  },
  {
    name: 'TestOptions',
    argument: "import('@k8sop/operator/testing').TestOptions",
    file: 'packages/internal/operator-tools/src/testing/test-cluster.ts',
    title: '`testOperator(operator, options)`',
    text: 'An operator and its cluster inside a test.',
  },
  {
    name: 'RecoveryOptions',
    argument: "import('@k8sop/operator/testing').RecoveryOptions",
    file: 'packages/internal/operator-tools/src/testing/recovery/check-recovery.ts',
    title: '`checkRecovery(operator, scenario, options)`',
    text: "It also accepts the options of `testOperator`; `within` is `'30s'` by default.",
  },
  {
    name: 'SpecsOptions',
    argument: "import('@k8sop/operator/testing').SpecsOptions",
    file: 'packages/internal/operator-tools/src/testing/specs/check-specs.ts',
    title: '`checkSpecs(operator, example, options)`',
    text: "It also accepts the options of `testOperator`; `within` is `'30s'` by default.",
  },
];
