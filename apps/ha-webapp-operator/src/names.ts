/** The name of the StatefulSet, its namespace and its cluster. */
export const operatorName = 'webapp-operator';

/** The name of the headless Service through which the replicas find each other. */
export const peerServiceName = `${operatorName}-raft`;
