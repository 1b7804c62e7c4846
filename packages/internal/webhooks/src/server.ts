/** Entry `@k8sop/webhooks/server`: serves webhooks, in a pod or on loopback. */
export { serveWebhooksInCluster } from './server/cluster-webhooks.ts';
export { type LocalWebhooks, serveWebhooksLocally } from './server/local-webhooks.ts';
export { parsedSizeOf, roughSizeOf } from './server/parsed-size.ts';
export { reviewHandler, type ReviewPorts } from './server/reviews.ts';
export { WebhookListener } from './server/webhook-listener.ts';
