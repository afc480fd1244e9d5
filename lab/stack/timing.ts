/** The parts of a stall that can be calculated from the settings. */
export interface Timing {
  /**
   * The timers that add to the stall on any host. Each has a range, because its length depends on when the
   * fault happens.
   */
  timers: readonly {
    name: string;
    leastSeconds: number;
    mostSeconds: number;
    /** Names the settings or facts that determine this timer. */
    from: string;
  }[];
  /** The longest time that clients need to return once the service is back. */
  clients: {
    mostSeconds: (outageSeconds: number) => number;
    /**
     * The longest time to expect if features such as portblock, or an early end of the grace period, work.
     */
    expectedSeconds?: (outageSeconds: number) => number;
  };
}
