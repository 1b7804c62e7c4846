import { type KindToken, type KubeObject, kindToken } from '@k8sop/builders/kinds';

/** A string such as '1Gi', or an integer. Only `any` accepts both and fits Kubernetes' types, which declare a string. */
type Quantity = any;

/** A App of example.com. */
export interface App extends KubeObject {
  readonly apiVersion: 'example.com/v1';
  readonly kind: 'App';
  spec: {
    bare: {
      metadata: Record<string, unknown>;
    };
    conditions: {
      lastTransitionTime: string;
      message: string;
      observedGeneration?: number;
      reason: string;
      status: 'True' | 'False' | 'Unknown';
      type: string;
    }[];
    every: string;
    extra: {
      apiVersion: string;
      kind: string;
      metadata?: KubeObject['metadata'];
      [key: string]: unknown;
    };
    job: {
      metadata?: {
        name?: string;
        annotations?: Record<string, string>;
        creationTimestamp?: string;
        finalizers?: string[];
        generateName?: string;
        labels?: Record<string, string>;
        namespace?: string;
      };
      spec?: {
        activeDeadlineSeconds?: number;
        backoffLimit?: number;
        backoffLimitPerIndex?: number;
        completionMode?: 'NonIndexed' | 'Indexed';
        completions?: number;
        managedBy?: string;
        manualSelector?: boolean;
        maxFailedIndexes?: number;
        parallelism?: number;
        podFailurePolicy?: {
          rules: {
            action: 'FailJob' | 'FailIndex' | 'Ignore' | 'Count';
            onExitCodes?: {
              containerName?: string;
              operator: 'In' | 'NotIn';
              values: number[];
            };
            onPodConditions?: {
              status?: 'True' | 'False' | 'Unknown';
              type: string;
            }[];
          }[];
        };
        podReplacementPolicy?: 'TerminatingOrFailed' | 'Failed';
        selector?: {
          matchExpressions?: {
            key: string;
            operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
            values?: string[];
          }[];
          matchLabels?: Record<string, string>;
        };
        successPolicy?: {
          rules: {
            succeededCount?: number;
            succeededIndexes?: string;
          }[];
        };
        suspend?: boolean;
        template: {
          metadata?: {
            name?: string;
            annotations?: Record<string, string>;
            creationTimestamp?: string;
            finalizers?: string[];
            generateName?: string;
            labels?: Record<string, string>;
            namespace?: string;
          };
          spec?: {
            activeDeadlineSeconds?: number;
            affinity?: {
              nodeAffinity?: {
                preferredDuringSchedulingIgnoredDuringExecution?: {
                  preference: {
                    matchExpressions?: {
                      key: string;
                      operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist' | 'Gt' | 'Lt';
                      values?: string[];
                    }[];
                    matchFields?: {
                      key: string;
                      operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist' | 'Gt' | 'Lt';
                      values?: string[];
                    }[];
                  };
                  weight: number;
                }[];
                requiredDuringSchedulingIgnoredDuringExecution?: {
                  nodeSelectorTerms: {
                    matchExpressions?: {
                      key: string;
                      operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist' | 'Gt' | 'Lt';
                      values?: string[];
                    }[];
                    matchFields?: {
                      key: string;
                      operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist' | 'Gt' | 'Lt';
                      values?: string[];
                    }[];
                  }[];
                };
              };
              podAffinity?: {
                preferredDuringSchedulingIgnoredDuringExecution?: {
                  podAffinityTerm: {
                    labelSelector?: {
                      matchExpressions?: {
                        key: string;
                        operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                        values?: string[];
                      }[];
                      matchLabels?: Record<string, string>;
                    };
                    matchLabelKeys?: string[];
                    mismatchLabelKeys?: string[];
                    namespaceSelector?: {
                      matchExpressions?: {
                        key: string;
                        operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                        values?: string[];
                      }[];
                      matchLabels?: Record<string, string>;
                    };
                    namespaces?: string[];
                    topologyKey: string;
                  };
                  weight: number;
                }[];
                requiredDuringSchedulingIgnoredDuringExecution?: {
                  labelSelector?: {
                    matchExpressions?: {
                      key: string;
                      operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                      values?: string[];
                    }[];
                    matchLabels?: Record<string, string>;
                  };
                  matchLabelKeys?: string[];
                  mismatchLabelKeys?: string[];
                  namespaceSelector?: {
                    matchExpressions?: {
                      key: string;
                      operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                      values?: string[];
                    }[];
                    matchLabels?: Record<string, string>;
                  };
                  namespaces?: string[];
                  topologyKey: string;
                }[];
              };
              podAntiAffinity?: {
                preferredDuringSchedulingIgnoredDuringExecution?: {
                  podAffinityTerm: {
                    labelSelector?: {
                      matchExpressions?: {
                        key: string;
                        operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                        values?: string[];
                      }[];
                      matchLabels?: Record<string, string>;
                    };
                    matchLabelKeys?: string[];
                    mismatchLabelKeys?: string[];
                    namespaceSelector?: {
                      matchExpressions?: {
                        key: string;
                        operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                        values?: string[];
                      }[];
                      matchLabels?: Record<string, string>;
                    };
                    namespaces?: string[];
                    topologyKey: string;
                  };
                  weight: number;
                }[];
                requiredDuringSchedulingIgnoredDuringExecution?: {
                  labelSelector?: {
                    matchExpressions?: {
                      key: string;
                      operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                      values?: string[];
                    }[];
                    matchLabels?: Record<string, string>;
                  };
                  matchLabelKeys?: string[];
                  mismatchLabelKeys?: string[];
                  namespaceSelector?: {
                    matchExpressions?: {
                      key: string;
                      operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                      values?: string[];
                    }[];
                    matchLabels?: Record<string, string>;
                  };
                  namespaces?: string[];
                  topologyKey: string;
                }[];
              };
            };
            automountServiceAccountToken?: boolean;
            containers: {
              name: string;
              args?: string[];
              command?: string[];
              env?: {
                name: string;
                value?: string;
                valueFrom?: {
                  configMapKeyRef?: {
                    name?: string;
                    key: string;
                    optional?: boolean;
                  };
                  fieldRef?: {
                    apiVersion?: string;
                    fieldPath: string;
                  };
                  fileKeyRef?: {
                    key: string;
                    optional?: boolean;
                    path: string;
                    volumeName: string;
                  };
                  resourceFieldRef?: {
                    containerName?: string;
                    divisor?: Quantity;
                    resource: string;
                  };
                  secretKeyRef?: {
                    name?: string;
                    key: string;
                    optional?: boolean;
                  };
                };
              }[];
              envFrom?: {
                configMapRef?: {
                  name?: string;
                  optional?: boolean;
                };
                prefix?: string;
                secretRef?: {
                  name?: string;
                  optional?: boolean;
                };
              }[];
              image?: string;
              imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never' | '';
              lifecycle?: {
                postStart?: {
                  exec?: {
                    command?: string[];
                  };
                  httpGet?: {
                    host?: string;
                    httpHeaders?: {
                      name: string;
                      value: string;
                    }[];
                    path?: string;
                    port: number | string;
                    scheme?: 'HTTP' | 'HTTPS' | '';
                  };
                  sleep?: {
                    seconds: number;
                  };
                  tcpSocket?: {
                    host?: string;
                    port: number | string;
                  };
                };
                preStop?: {
                  exec?: {
                    command?: string[];
                  };
                  httpGet?: {
                    host?: string;
                    httpHeaders?: {
                      name: string;
                      value: string;
                    }[];
                    path?: string;
                    port: number | string;
                    scheme?: 'HTTP' | 'HTTPS' | '';
                  };
                  sleep?: {
                    seconds: number;
                  };
                  tcpSocket?: {
                    host?: string;
                    port: number | string;
                  };
                };
                stopSignal?: string;
              };
              livenessProbe?: {
                exec?: {
                  command?: string[];
                };
                failureThreshold?: number;
                grpc?: {
                  port: number;
                  service?: string;
                };
                httpGet?: {
                  host?: string;
                  httpHeaders?: {
                    name: string;
                    value: string;
                  }[];
                  path?: string;
                  port: number | string;
                  scheme?: 'HTTP' | 'HTTPS' | '';
                };
                initialDelaySeconds?: number;
                periodSeconds?: number;
                successThreshold?: number;
                tcpSocket?: {
                  host?: string;
                  port: number | string;
                };
                terminationGracePeriodSeconds?: number;
                timeoutSeconds?: number;
              };
              ports?: {
                name?: string;
                containerPort: number;
                hostIP?: string;
                hostPort?: number;
                protocol?: 'TCP' | 'UDP' | 'SCTP' | '';
              }[];
              readinessProbe?: {
                exec?: {
                  command?: string[];
                };
                failureThreshold?: number;
                grpc?: {
                  port: number;
                  service?: string;
                };
                httpGet?: {
                  host?: string;
                  httpHeaders?: {
                    name: string;
                    value: string;
                  }[];
                  path?: string;
                  port: number | string;
                  scheme?: 'HTTP' | 'HTTPS' | '';
                };
                initialDelaySeconds?: number;
                periodSeconds?: number;
                successThreshold?: number;
                tcpSocket?: {
                  host?: string;
                  port: number | string;
                };
                terminationGracePeriodSeconds?: number;
                timeoutSeconds?: number;
              };
              resizePolicy?: {
                resourceName: 'cpu' | 'memory';
                restartPolicy: 'NotRequired' | 'RestartContainer';
              }[];
              resources?: {
                claims?: {
                  name: string;
                  request?: string;
                }[];
                limits?: Record<string, Quantity>;
                requests?: Record<string, Quantity>;
              };
              restartPolicy?: 'Always' | 'OnFailure' | 'Never';
              restartPolicyRules?: {
                action: string;
                exitCodes?: {
                  operator: 'In' | 'NotIn' | '';
                  values?: number[];
                };
              }[];
              securityContext?: {
                allowPrivilegeEscalation?: boolean;
                appArmorProfile?: {
                  localhostProfile?: string;
                  type: 'RuntimeDefault' | 'Localhost' | 'Unconfined';
                };
                capabilities?: {
                  add?: string[];
                  drop?: string[];
                };
                privileged?: boolean;
                procMount?: 'Default' | 'Unmasked';
                readOnlyRootFilesystem?: boolean;
                runAsGroup?: number;
                runAsNonRoot?: boolean;
                runAsUser?: number;
                seLinuxOptions?: {
                  level?: string;
                  role?: string;
                  type?: string;
                  user?: string;
                };
                seccompProfile?: {
                  localhostProfile?: string;
                  type: 'RuntimeDefault' | 'Localhost' | 'Unconfined';
                };
                windowsOptions?: {
                  gmsaCredentialSpec?: string;
                  gmsaCredentialSpecName?: string;
                  hostProcess?: boolean;
                  runAsUserName?: string;
                };
              };
              startupProbe?: {
                exec?: {
                  command?: string[];
                };
                failureThreshold?: number;
                grpc?: {
                  port: number;
                  service?: string;
                };
                httpGet?: {
                  host?: string;
                  httpHeaders?: {
                    name: string;
                    value: string;
                  }[];
                  path?: string;
                  port: number | string;
                  scheme?: 'HTTP' | 'HTTPS' | '';
                };
                initialDelaySeconds?: number;
                periodSeconds?: number;
                successThreshold?: number;
                tcpSocket?: {
                  host?: string;
                  port: number | string;
                };
                terminationGracePeriodSeconds?: number;
                timeoutSeconds?: number;
              };
              stdin?: boolean;
              stdinOnce?: boolean;
              terminationMessagePath?: string;
              terminationMessagePolicy?: 'File' | 'FallbackToLogsOnError' | '';
              tty?: boolean;
              volumeDevices?: {
                name: string;
                devicePath: string;
              }[];
              volumeMounts?: {
                name: string;
                mountPath: string;
                mountPropagation?: 'None' | 'HostToContainer' | 'Bidirectional';
                readOnly?: boolean;
                recursiveReadOnly?: 'Disabled' | 'IfPossible' | 'Enabled';
                subPath?: string;
                subPathExpr?: string;
              }[];
              workingDir?: string;
            }[];
            dnsConfig?: {
              nameservers?: string[];
              options?: {
                name?: string;
                value?: string;
              }[];
              searches?: string[];
            };
            dnsPolicy?: 'ClusterFirst' | 'ClusterFirstWithHostNet' | 'Default' | 'None' | '';
            enableServiceLinks?: boolean;
            ephemeralContainers?: {
              name: string;
              args?: string[];
              command?: string[];
              env?: {
                name: string;
                value?: string;
                valueFrom?: {
                  configMapKeyRef?: {
                    name?: string;
                    key: string;
                    optional?: boolean;
                  };
                  fieldRef?: {
                    apiVersion?: string;
                    fieldPath: string;
                  };
                  fileKeyRef?: {
                    key: string;
                    optional?: boolean;
                    path: string;
                    volumeName: string;
                  };
                  resourceFieldRef?: {
                    containerName?: string;
                    divisor?: Quantity;
                    resource: string;
                  };
                  secretKeyRef?: {
                    name?: string;
                    key: string;
                    optional?: boolean;
                  };
                };
              }[];
              envFrom?: {
                configMapRef?: {
                  name?: string;
                  optional?: boolean;
                };
                prefix?: string;
                secretRef?: {
                  name?: string;
                  optional?: boolean;
                };
              }[];
              image?: string;
              imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never' | '';
              lifecycle?: {
                postStart?: {
                  exec?: {
                    command?: string[];
                  };
                  httpGet?: {
                    host?: string;
                    httpHeaders?: {
                      name: string;
                      value: string;
                    }[];
                    path?: string;
                    port: number | string;
                    scheme?: 'HTTP' | 'HTTPS' | '';
                  };
                  sleep?: {
                    seconds: number;
                  };
                  tcpSocket?: {
                    host?: string;
                    port: number | string;
                  };
                };
                preStop?: {
                  exec?: {
                    command?: string[];
                  };
                  httpGet?: {
                    host?: string;
                    httpHeaders?: {
                      name: string;
                      value: string;
                    }[];
                    path?: string;
                    port: number | string;
                    scheme?: 'HTTP' | 'HTTPS' | '';
                  };
                  sleep?: {
                    seconds: number;
                  };
                  tcpSocket?: {
                    host?: string;
                    port: number | string;
                  };
                };
                stopSignal?: string;
              };
              livenessProbe?: {
                exec?: {
                  command?: string[];
                };
                failureThreshold?: number;
                grpc?: {
                  port: number;
                  service?: string;
                };
                httpGet?: {
                  host?: string;
                  httpHeaders?: {
                    name: string;
                    value: string;
                  }[];
                  path?: string;
                  port: number | string;
                  scheme?: 'HTTP' | 'HTTPS' | '';
                };
                initialDelaySeconds?: number;
                periodSeconds?: number;
                successThreshold?: number;
                tcpSocket?: {
                  host?: string;
                  port: number | string;
                };
                terminationGracePeriodSeconds?: number;
                timeoutSeconds?: number;
              };
              ports?: {
                name?: string;
                containerPort: number;
                hostIP?: string;
                hostPort?: number;
                protocol?: 'TCP' | 'UDP' | 'SCTP' | '';
              }[];
              readinessProbe?: {
                exec?: {
                  command?: string[];
                };
                failureThreshold?: number;
                grpc?: {
                  port: number;
                  service?: string;
                };
                httpGet?: {
                  host?: string;
                  httpHeaders?: {
                    name: string;
                    value: string;
                  }[];
                  path?: string;
                  port: number | string;
                  scheme?: 'HTTP' | 'HTTPS' | '';
                };
                initialDelaySeconds?: number;
                periodSeconds?: number;
                successThreshold?: number;
                tcpSocket?: {
                  host?: string;
                  port: number | string;
                };
                terminationGracePeriodSeconds?: number;
                timeoutSeconds?: number;
              };
              resizePolicy?: {
                resourceName: 'cpu' | 'memory';
                restartPolicy: 'NotRequired' | 'RestartContainer';
              }[];
              resources?: {
                claims?: {
                  name: string;
                  request?: string;
                }[];
                limits?: Record<string, Quantity>;
                requests?: Record<string, Quantity>;
              };
              restartPolicy?: string;
              restartPolicyRules?: {
                action: string;
                exitCodes?: {
                  operator: 'In' | 'NotIn' | '';
                  values?: number[];
                };
              }[];
              securityContext?: {
                allowPrivilegeEscalation?: boolean;
                appArmorProfile?: {
                  localhostProfile?: string;
                  type: 'RuntimeDefault' | 'Localhost' | 'Unconfined';
                };
                capabilities?: {
                  add?: string[];
                  drop?: string[];
                };
                privileged?: boolean;
                procMount?: 'Default' | 'Unmasked';
                readOnlyRootFilesystem?: boolean;
                runAsGroup?: number;
                runAsNonRoot?: boolean;
                runAsUser?: number;
                seLinuxOptions?: {
                  level?: string;
                  role?: string;
                  type?: string;
                  user?: string;
                };
                seccompProfile?: {
                  localhostProfile?: string;
                  type: 'RuntimeDefault' | 'Localhost' | 'Unconfined';
                };
                windowsOptions?: {
                  gmsaCredentialSpec?: string;
                  gmsaCredentialSpecName?: string;
                  hostProcess?: boolean;
                  runAsUserName?: string;
                };
              };
              startupProbe?: {
                exec?: {
                  command?: string[];
                };
                failureThreshold?: number;
                grpc?: {
                  port: number;
                  service?: string;
                };
                httpGet?: {
                  host?: string;
                  httpHeaders?: {
                    name: string;
                    value: string;
                  }[];
                  path?: string;
                  port: number | string;
                  scheme?: 'HTTP' | 'HTTPS' | '';
                };
                initialDelaySeconds?: number;
                periodSeconds?: number;
                successThreshold?: number;
                tcpSocket?: {
                  host?: string;
                  port: number | string;
                };
                terminationGracePeriodSeconds?: number;
                timeoutSeconds?: number;
              };
              stdin?: boolean;
              stdinOnce?: boolean;
              targetContainerName?: string;
              terminationMessagePath?: string;
              terminationMessagePolicy?: 'File' | 'FallbackToLogsOnError' | '';
              tty?: boolean;
              volumeDevices?: {
                name: string;
                devicePath: string;
              }[];
              volumeMounts?: {
                name: string;
                mountPath: string;
                mountPropagation?: 'None' | 'HostToContainer' | 'Bidirectional';
                readOnly?: boolean;
                recursiveReadOnly?: 'Disabled' | 'IfPossible' | 'Enabled';
                subPath?: string;
                subPathExpr?: string;
              }[];
              workingDir?: string;
            }[];
            hostAliases?: {
              hostnames?: string[];
              ip: string;
            }[];
            hostIPC?: boolean;
            hostNetwork?: boolean;
            hostPID?: boolean;
            hostUsers?: boolean;
            hostname?: string;
            hostnameOverride?: string;
            imagePullSecrets?: {
              name?: string;
            }[];
            initContainers?: {
              name: string;
              args?: string[];
              command?: string[];
              env?: {
                name: string;
                value?: string;
                valueFrom?: {
                  configMapKeyRef?: {
                    name?: string;
                    key: string;
                    optional?: boolean;
                  };
                  fieldRef?: {
                    apiVersion?: string;
                    fieldPath: string;
                  };
                  fileKeyRef?: {
                    key: string;
                    optional?: boolean;
                    path: string;
                    volumeName: string;
                  };
                  resourceFieldRef?: {
                    containerName?: string;
                    divisor?: Quantity;
                    resource: string;
                  };
                  secretKeyRef?: {
                    name?: string;
                    key: string;
                    optional?: boolean;
                  };
                };
              }[];
              envFrom?: {
                configMapRef?: {
                  name?: string;
                  optional?: boolean;
                };
                prefix?: string;
                secretRef?: {
                  name?: string;
                  optional?: boolean;
                };
              }[];
              image?: string;
              imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never' | '';
              lifecycle?: {
                postStart?: {
                  exec?: {
                    command?: string[];
                  };
                  httpGet?: {
                    host?: string;
                    httpHeaders?: {
                      name: string;
                      value: string;
                    }[];
                    path?: string;
                    port: number | string;
                    scheme?: 'HTTP' | 'HTTPS' | '';
                  };
                  sleep?: {
                    seconds: number;
                  };
                  tcpSocket?: {
                    host?: string;
                    port: number | string;
                  };
                };
                preStop?: {
                  exec?: {
                    command?: string[];
                  };
                  httpGet?: {
                    host?: string;
                    httpHeaders?: {
                      name: string;
                      value: string;
                    }[];
                    path?: string;
                    port: number | string;
                    scheme?: 'HTTP' | 'HTTPS' | '';
                  };
                  sleep?: {
                    seconds: number;
                  };
                  tcpSocket?: {
                    host?: string;
                    port: number | string;
                  };
                };
                stopSignal?: string;
              };
              livenessProbe?: {
                exec?: {
                  command?: string[];
                };
                failureThreshold?: number;
                grpc?: {
                  port: number;
                  service?: string;
                };
                httpGet?: {
                  host?: string;
                  httpHeaders?: {
                    name: string;
                    value: string;
                  }[];
                  path?: string;
                  port: number | string;
                  scheme?: 'HTTP' | 'HTTPS' | '';
                };
                initialDelaySeconds?: number;
                periodSeconds?: number;
                successThreshold?: number;
                tcpSocket?: {
                  host?: string;
                  port: number | string;
                };
                terminationGracePeriodSeconds?: number;
                timeoutSeconds?: number;
              };
              ports?: {
                name?: string;
                containerPort: number;
                hostIP?: string;
                hostPort?: number;
                protocol?: 'TCP' | 'UDP' | 'SCTP' | '';
              }[];
              readinessProbe?: {
                exec?: {
                  command?: string[];
                };
                failureThreshold?: number;
                grpc?: {
                  port: number;
                  service?: string;
                };
                httpGet?: {
                  host?: string;
                  httpHeaders?: {
                    name: string;
                    value: string;
                  }[];
                  path?: string;
                  port: number | string;
                  scheme?: 'HTTP' | 'HTTPS' | '';
                };
                initialDelaySeconds?: number;
                periodSeconds?: number;
                successThreshold?: number;
                tcpSocket?: {
                  host?: string;
                  port: number | string;
                };
                terminationGracePeriodSeconds?: number;
                timeoutSeconds?: number;
              };
              resizePolicy?: {
                resourceName: 'cpu' | 'memory';
                restartPolicy: 'NotRequired' | 'RestartContainer';
              }[];
              resources?: {
                claims?: {
                  name: string;
                  request?: string;
                }[];
                limits?: Record<string, Quantity>;
                requests?: Record<string, Quantity>;
              };
              restartPolicy?: 'Always' | 'OnFailure' | 'Never';
              restartPolicyRules?: {
                action: string;
                exitCodes?: {
                  operator: 'In' | 'NotIn' | '';
                  values?: number[];
                };
              }[];
              securityContext?: {
                allowPrivilegeEscalation?: boolean;
                appArmorProfile?: {
                  localhostProfile?: string;
                  type: 'RuntimeDefault' | 'Localhost' | 'Unconfined';
                };
                capabilities?: {
                  add?: string[];
                  drop?: string[];
                };
                privileged?: boolean;
                procMount?: 'Default' | 'Unmasked';
                readOnlyRootFilesystem?: boolean;
                runAsGroup?: number;
                runAsNonRoot?: boolean;
                runAsUser?: number;
                seLinuxOptions?: {
                  level?: string;
                  role?: string;
                  type?: string;
                  user?: string;
                };
                seccompProfile?: {
                  localhostProfile?: string;
                  type: 'RuntimeDefault' | 'Localhost' | 'Unconfined';
                };
                windowsOptions?: {
                  gmsaCredentialSpec?: string;
                  gmsaCredentialSpecName?: string;
                  hostProcess?: boolean;
                  runAsUserName?: string;
                };
              };
              startupProbe?: {
                exec?: {
                  command?: string[];
                };
                failureThreshold?: number;
                grpc?: {
                  port: number;
                  service?: string;
                };
                httpGet?: {
                  host?: string;
                  httpHeaders?: {
                    name: string;
                    value: string;
                  }[];
                  path?: string;
                  port: number | string;
                  scheme?: 'HTTP' | 'HTTPS' | '';
                };
                initialDelaySeconds?: number;
                periodSeconds?: number;
                successThreshold?: number;
                tcpSocket?: {
                  host?: string;
                  port: number | string;
                };
                terminationGracePeriodSeconds?: number;
                timeoutSeconds?: number;
              };
              stdin?: boolean;
              stdinOnce?: boolean;
              terminationMessagePath?: string;
              terminationMessagePolicy?: 'File' | 'FallbackToLogsOnError' | '';
              tty?: boolean;
              volumeDevices?: {
                name: string;
                devicePath: string;
              }[];
              volumeMounts?: {
                name: string;
                mountPath: string;
                mountPropagation?: 'None' | 'HostToContainer' | 'Bidirectional';
                readOnly?: boolean;
                recursiveReadOnly?: 'Disabled' | 'IfPossible' | 'Enabled';
                subPath?: string;
                subPathExpr?: string;
              }[];
              workingDir?: string;
            }[];
            nodeName?: string;
            nodeSelector?: Record<string, string>;
            os?: {
              name: 'linux' | 'windows';
            };
            overhead?: Record<string, Quantity>;
            preemptionPolicy?: 'PreemptLowerPriority' | 'Never';
            priority?: number;
            priorityClassName?: string;
            readinessGates?: {
              conditionType: string;
            }[];
            resourceClaims?: {
              name: string;
              resourceClaimName?: string;
              resourceClaimTemplateName?: string;
            }[];
            resources?: {
              claims?: {
                name: string;
                request?: string;
              }[];
              limits?: Record<string, Quantity>;
              requests?: Record<string, Quantity>;
            };
            restartPolicy?: 'Always' | 'OnFailure' | 'Never' | '';
            runtimeClassName?: string;
            schedulerName?: string;
            schedulingGates?: {
              name: string;
            }[];
            schedulingGroup?: {
              podGroupName?: string;
            };
            securityContext?: {
              appArmorProfile?: {
                localhostProfile?: string;
                type: 'RuntimeDefault' | 'Localhost' | 'Unconfined';
              };
              fsGroup?: number;
              fsGroupChangePolicy?: 'OnRootMismatch' | 'Always';
              runAsGroup?: number;
              runAsNonRoot?: boolean;
              runAsUser?: number;
              seLinuxChangePolicy?: 'MountOption' | 'Recursive';
              seLinuxOptions?: {
                level?: string;
                role?: string;
                type?: string;
                user?: string;
              };
              seccompProfile?: {
                localhostProfile?: string;
                type: 'RuntimeDefault' | 'Localhost' | 'Unconfined';
              };
              supplementalGroups?: number[];
              supplementalGroupsPolicy?: 'Merge' | 'Strict';
              sysctls?: {
                name: string;
                value: string;
              }[];
              windowsOptions?: {
                gmsaCredentialSpec?: string;
                gmsaCredentialSpecName?: string;
                hostProcess?: boolean;
                runAsUserName?: string;
              };
            };
            serviceAccount?: string;
            serviceAccountName?: string;
            setHostnameAsFQDN?: boolean;
            shareProcessNamespace?: boolean;
            subdomain?: string;
            terminationGracePeriodSeconds?: number;
            tolerations?: {
              effect?: 'NoSchedule' | 'PreferNoSchedule' | 'NoExecute' | '';
              key?: string;
              operator?: 'Exists' | 'Equal' | '';
              tolerationSeconds?: number;
              value?: string;
            }[];
            topologySpreadConstraints?: {
              labelSelector?: {
                matchExpressions?: {
                  key: string;
                  operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                  values?: string[];
                }[];
                matchLabels?: Record<string, string>;
              };
              matchLabelKeys?: string[];
              maxSkew: number;
              minDomains?: number;
              nodeAffinityPolicy?: 'Honor' | 'Ignore';
              nodeTaintsPolicy?: 'Honor' | 'Ignore';
              topologyKey: string;
              whenUnsatisfiable: 'DoNotSchedule' | 'ScheduleAnyway';
            }[];
            volumes?: {
              name: string;
              awsElasticBlockStore?: {
                fsType?: string;
                partition?: number;
                readOnly?: boolean;
                volumeID: string;
              };
              azureDisk?: {
                kind?: 'Shared' | 'Dedicated' | 'Managed';
                cachingMode?: 'None' | 'ReadOnly' | 'ReadWrite';
                diskName: string;
                diskURI: string;
                fsType?: string;
                readOnly?: boolean;
              };
              azureFile?: {
                readOnly?: boolean;
                secretName: string;
                shareName: string;
              };
              cephfs?: {
                monitors: string[];
                path?: string;
                readOnly?: boolean;
                secretFile?: string;
                secretRef?: {
                  name?: string;
                };
                user?: string;
              };
              cinder?: {
                fsType?: string;
                readOnly?: boolean;
                secretRef?: {
                  name?: string;
                };
                volumeID: string;
              };
              configMap?: {
                name?: string;
                defaultMode?: number;
                items?: {
                  key: string;
                  mode?: number;
                  path: string;
                }[];
                optional?: boolean;
              };
              csi?: {
                driver: string;
                fsType?: string;
                nodePublishSecretRef?: {
                  name?: string;
                };
                readOnly?: boolean;
                volumeAttributes?: Record<string, string>;
              };
              downwardAPI?: {
                defaultMode?: number;
                items?: {
                  fieldRef?: {
                    apiVersion?: string;
                    fieldPath: string;
                  };
                  mode?: number;
                  path: string;
                  resourceFieldRef?: {
                    containerName?: string;
                    divisor?: Quantity;
                    resource: string;
                  };
                }[];
              };
              emptyDir?: {
                medium?: string;
                sizeLimit?: Quantity;
              };
              ephemeral?: {
                volumeClaimTemplate?: {
                  metadata?: {
                    name?: string;
                    annotations?: Record<string, string>;
                    creationTimestamp?: string;
                    finalizers?: string[];
                    generateName?: string;
                    labels?: Record<string, string>;
                    namespace?: string;
                  };
                  spec: {
                    accessModes?: ('ReadWriteOnce' | 'ReadOnlyMany' | 'ReadWriteMany' | 'ReadWriteOncePod')[];
                    dataSource?: {
                      kind: string;
                      name: string;
                      apiGroup?: string;
                    };
                    dataSourceRef?: {
                      kind: string;
                      name: string;
                      apiGroup?: string;
                      namespace?: string;
                    };
                    resources?: {
                      limits?: Record<string, Quantity>;
                      requests?: Record<string, Quantity>;
                    };
                    selector?: {
                      matchExpressions?: {
                        key: string;
                        operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                        values?: string[];
                      }[];
                      matchLabels?: Record<string, string>;
                    };
                    storageClassName?: string;
                    volumeAttributesClassName?: string;
                    volumeMode?: 'Filesystem' | 'Block';
                    volumeName?: string;
                  };
                };
              };
              fc?: {
                fsType?: string;
                lun?: number;
                readOnly?: boolean;
                targetWWNs?: string[];
                wwids?: string[];
              };
              flexVolume?: {
                driver: string;
                fsType?: string;
                options?: Record<string, string>;
                readOnly?: boolean;
                secretRef?: {
                  name?: string;
                };
              };
              flocker?: {
                datasetName?: string;
                datasetUUID?: string;
              };
              gcePersistentDisk?: {
                fsType?: string;
                partition?: number;
                pdName: string;
                readOnly?: boolean;
              };
              gitRepo?: {
                directory?: string;
                repository: string;
                revision?: string;
              };
              glusterfs?: {
                endpoints: string;
                path: string;
                readOnly?: boolean;
              };
              hostPath?: {
                path: string;
                type?: '' | 'BlockDevice' | 'CharDevice' | 'Directory' | 'DirectoryOrCreate' | 'File' | 'FileOrCreate' | 'Socket';
              };
              image?: {
                pullPolicy?: 'Always' | 'IfNotPresent' | 'Never' | '';
                reference?: string;
              };
              iscsi?: {
                chapAuthDiscovery?: boolean;
                chapAuthSession?: boolean;
                fsType?: string;
                initiatorName?: string;
                iqn: string;
                iscsiInterface?: string;
                lun: number;
                portals?: string[];
                readOnly?: boolean;
                secretRef?: {
                  name?: string;
                };
                targetPortal: string;
              };
              nfs?: {
                path: string;
                readOnly?: boolean;
                server: string;
              };
              persistentVolumeClaim?: {
                claimName: string;
                readOnly?: boolean;
              };
              photonPersistentDisk?: {
                fsType?: string;
                pdID: string;
              };
              portworxVolume?: {
                fsType?: string;
                readOnly?: boolean;
                volumeID: string;
              };
              projected?: {
                defaultMode?: number;
                sources?: {
                  clusterTrustBundle?: {
                    name?: string;
                    labelSelector?: {
                      matchExpressions?: {
                        key: string;
                        operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
                        values?: string[];
                      }[];
                      matchLabels?: Record<string, string>;
                    };
                    optional?: boolean;
                    path: string;
                    signerName?: string;
                  };
                  configMap?: {
                    name?: string;
                    items?: {
                      key: string;
                      mode?: number;
                      path: string;
                    }[];
                    optional?: boolean;
                  };
                  downwardAPI?: {
                    items?: {
                      fieldRef?: {
                        apiVersion?: string;
                        fieldPath: string;
                      };
                      mode?: number;
                      path: string;
                      resourceFieldRef?: {
                        containerName?: string;
                        divisor?: Quantity;
                        resource: string;
                      };
                    }[];
                  };
                  podCertificate?: {
                    certificateChainPath?: string;
                    credentialBundlePath?: string;
                    keyPath?: string;
                    keyType: string;
                    maxExpirationSeconds?: number;
                    signerName: string;
                    userAnnotations?: Record<string, string>;
                  };
                  secret?: {
                    name?: string;
                    items?: {
                      key: string;
                      mode?: number;
                      path: string;
                    }[];
                    optional?: boolean;
                  };
                  serviceAccountToken?: {
                    audience?: string;
                    expirationSeconds?: number;
                    path: string;
                  };
                }[];
              };
              quobyte?: {
                group?: string;
                readOnly?: boolean;
                registry: string;
                tenant?: string;
                user?: string;
                volume: string;
              };
              rbd?: {
                fsType?: string;
                image: string;
                keyring?: string;
                monitors: string[];
                pool?: string;
                readOnly?: boolean;
                secretRef?: {
                  name?: string;
                };
                user?: string;
              };
              scaleIO?: {
                fsType?: string;
                gateway: string;
                protectionDomain?: string;
                readOnly?: boolean;
                secretRef: {
                  name?: string;
                };
                sslEnabled?: boolean;
                storageMode?: string;
                storagePool?: string;
                system: string;
                volumeName?: string;
              };
              secret?: {
                defaultMode?: number;
                items?: {
                  key: string;
                  mode?: number;
                  path: string;
                }[];
                optional?: boolean;
                secretName?: string;
              };
              storageos?: {
                fsType?: string;
                readOnly?: boolean;
                secretRef?: {
                  name?: string;
                };
                volumeName?: string;
                volumeNamespace?: string;
              };
              vsphereVolume?: {
                fsType?: string;
                storagePolicyID?: string;
                storagePolicyName?: string;
                volumePath: string;
              };
            }[];
          };
        };
        ttlSecondsAfterFinished?: number;
      };
    };
    port: number | string;
    resources: {
      claims?: {
        name: string;
        request?: string;
      }[];
      limits?: Record<string, Quantity>;
      requests?: Record<string, Quantity>;
    };
    selector: {
      matchExpressions?: {
        key: string;
        operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
        values?: string[];
      }[];
      matchLabels?: Record<string, string>;
    };
    share: number | string;
    size: Quantity;
    template: {
      metadata?: {
        annotations?: Record<string, string>;
        labels?: Record<string, string>;
      };
      spec?: Record<string, unknown>;
    };
    tolerations: {
      effect?: 'NoSchedule' | 'PreferNoSchedule' | 'NoExecute' | '';
      key?: string;
      operator?: 'Exists' | 'Equal' | '';
      tolerationSeconds?: number;
      value?: string;
    }[];
  };
  status?: {
    conditions?: {
      lastTransitionTime: string;
      message: string;
      observedGeneration?: number;
      reason: string;
      status: 'True' | 'False' | 'Unknown';
      type: string;
    }[];
    found?: string;
  };
}
export const App: KindToken<App> = kindToken('example.com/v1', 'App', 'apps', true);
