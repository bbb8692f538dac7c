/** Prometheus metrics. Labels never contain addresses, accounts or content. */
import { Counter, collectDefaultMetrics, Histogram, Registry } from '@prometheus-io/client'
import { collectEventLoopLag } from './event-loop-lag.ts'

export type Metrics = ReturnType<typeof createMetrics>
/** Records a completed request and its duration. */
export type Meter = (status: number, seconds: number) => void

/** Process metrics cannot be stopped, and would keep a closed node in memory if they were in its registry. */
const processMetrics = new Registry()

const LONGEST_TIMER_MS = 2 ** 31 - 1

/**
 * By default the event loop's delay is sampled every 10 ms and its utilization every 100 ms, which would keep an idle machine
 * awake. Neither has a switch, so their timers get the longest interval. The delay's gauges are replaced,
 * and the utilization's metrics are removed.
 */
function collectProcessMetrics(): void {
  collectDefaultMetrics({
    register: processMetrics,
    eventLoopMonitoringPrecision: LONGEST_TIMER_MS,
    eventLoopUtilizationTimeout: LONGEST_TIMER_MS,
  })
  for (const kind of ['summary', 'histogram']) processMetrics.removeSingleMetric(`nodejs_eventloop_utilization_${kind}`)
  collectEventLoopLag(processMetrics)
}

export function createMetrics() {
  if (processMetrics.getMetricsAsArray().length === 0) collectProcessMetrics()
  const registry = Registry.merge([processMetrics])
  const requests = new Counter({
    name: 'vivim_http_requests_total',
    help: 'Completed HTTP requests.',
    labelNames: ['method', 'status'],
    registers: [registry],
  })
  const durations = new Histogram({
    name: 'vivim_http_request_seconds',
    help: 'HTTP request duration in seconds, excluding uploads and streams.',
    labelNames: ['method'],
    buckets: [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    registers: [registry],
  })
  return {
    /** Other modules can register their metrics here. */
    registry,
    /** Creates a method's meter. Set `timed` to false if the client controls the request's duration. */
    meter(method: string, timed: boolean): Meter {
      const duration = durations.labels(method)
      const byStatus = new Map<number, Counter.Internal>()
      return (status, seconds) => {
        const counter = byStatus.getOrInsertComputed(status, () => requests.labels(method, String(status)))
        counter.inc()
        if (timed) duration.observe(seconds)
      }
    },
  }
}
