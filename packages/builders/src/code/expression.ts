/**
 * A builder call as data: it can be printed as code, and run to see which object it builds.
 *
 * Running it is what makes imports exact: code is only printed once its object has been compared with the original.
 */
import * as printedBuilders from './printed-builders.ts';

/** By name. */
export const builders: Readonly<Record<string, unknown>> = printedBuilders;

/** An argument: plain data, another expression, or a list of those. */
export type Argument = Expression | readonly Argument[] | string | number | boolean | object | undefined;

/** One call of a chain. */
export interface Call {
  readonly method: string;
  readonly args: readonly Argument[];
}

type Callable = Readonly<Record<string, (...args: readonly unknown[]) => unknown>>;

/** `new TARGET(…)`, or `TARGET(…)` where the target has a dot (`Probe.http`), and the calls that follow. Immutable. */
export class Expression {
  readonly target: string;
  readonly args: readonly Argument[];
  readonly calls: readonly Call[];

  constructor(target: string, args: readonly Argument[] = [], calls: readonly Call[] = []) {
    this.target = target;
    this.args = given(args);
    this.calls = calls;
  }

  /** Adds a call, unless its first argument is absent: then the original does not set it. */
  call(method: string, first: Argument, ...rest: readonly Argument[]): Expression {
    return first === undefined ? this : this.add(method, [first, ...rest]);
  }

  /** Adds a call with all `args`, unless there are none. */
  callWith(method: string, args: readonly Argument[] = []): Expression {
    return args.length === 0 ? this : this.add(method, args);
  }

  /** Adds a call without arguments if `condition` holds. */
  callIf(condition: boolean, method: string): Expression {
    return condition ? this.add(method, []) : this;
  }

  /** Adds a call for each item. */
  callEach<T>(items: readonly T[] | undefined, method: string, argsOf: (item: T) => readonly Argument[]): Expression {
    const calls = (items ?? []).map((item) => ({ method, args: given(argsOf(item)) }));
    return new Expression(this.target, this.args, [...this.calls, ...calls]);
  }

  private add(method: string, args: readonly Argument[]): Expression {
    return new Expression(this.target, this.args, [...this.calls, { method, args: given(args) }]);
  }

  /** Evaluates the expression. @throws the errors of the builders */
  run(): unknown {
    const [name = '', maker] = this.target.split('.');
    const target = builders[name];
    const args = this.args.map(valueOf);
    const start =
      maker === undefined
        ? new (target as new (...values: readonly unknown[]) => unknown)(...args)
        : (target as Callable)[maker]?.(...args);
    return this.calls.reduce(
      (value, { method, args: own }) => (value as Callable)[method]?.(...own.map(valueOf)),
      start,
    );
  }
}

function valueOf(argument: Argument): unknown {
  if (argument instanceof Expression) return argument.run();
  return Array.isArray(argument) ? argument.map(valueOf) : argument;
}

/** Without the absent arguments at the end. */
function given(args: readonly Argument[]): readonly Argument[] {
  return args.slice(0, args.findLastIndex((argument) => argument !== undefined) + 1);
}
