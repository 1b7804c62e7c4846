/** The parts of @prometheus-io/client that count; the whole package also loads clustering and a push gateway. See `undici.js`. */
export { default as Counter } from '@prometheus-io/client/lib/counter.js';
export { default as Gauge } from '@prometheus-io/client/lib/gauge.js';
export { default as Histogram } from '@prometheus-io/client/lib/histogram.js';
export { default as Registry } from '@prometheus-io/client/lib/registry.js';
