export default {
  test: {
    testTimeout: 60_000, // the tests start servers, which takes a while on a busy machine
    env: { K8SOP_TEST_WARNINGS: 'fail' }, // a warning of k8sop fails the run
    execArgv: [], // to accept a warning, add '--disable-warning=NAME'
  },
};
