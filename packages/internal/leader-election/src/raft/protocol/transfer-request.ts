/** A request that the leader transfer its leadership. It crosses threads. */
export interface TransferRequest {
  /** `over`: nothing acts on the lease any more. `ends`: the transfer revokes it, and waits until nothing does. */
  readonly work: 'over' | 'ends';
  /** This node does not come back: where it is the only voter, the best learner is made a voter first. @default false */
  readonly permanently?: boolean;
}
