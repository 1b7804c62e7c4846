/** The tests start servers, which takes a while on a busy machine. */
export default { test: { testTimeout: 60_000 } };
