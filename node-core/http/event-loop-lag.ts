/**
 * The event loop's lag, under the usual names. Node.js records the time between two runs of a timer, so the metrics library's own
 * gauges include the timer's interval.
 */
import { type Histogram, monitorEventLoopDelay } from 'node:perf_hooks'
import { Gauge, type Registry } from '@prometheus-io/client'

/** The usual 10 ms would keep an idle machine awake. */
const INTERVAL_MS = 1000

function sampleIntervals(): Histogram {
  const intervals = monitorEventLoopDelay({ resolution: INTERVAL_MS })
  intervals.enable()
  return intervals
}

/** Replaces the library's gauges in `registry`. */
export function collectEventLoopLag(registry: Registry, intervals: Histogram = sampleIntervals()): void {
  const lagOf = (nanoseconds: number): number => Math.max(0, nanoseconds / 1e9 - INTERVAL_MS / 1000)
  const statistics: Record<string, () => number> = {
    min: () => lagOf(intervals.min),
    max: () => lagOf(intervals.max),
    mean: () => lagOf(intervals.mean),
    stddev: () => intervals.stddev / 1e9,
    p50: () => lagOf(intervals.percentile(50)),
    p90: () => lagOf(intervals.percentile(90)),
    p99: () => lagOf(intervals.percentile(99)),
  }
  const gauges = Object.entries(statistics).map(([statistic, read], index) => {
    const name = `nodejs_eventloop_lag_${statistic}_seconds`
    registry.removeSingleMetric(name)
    const help = `Event loop lag in seconds (${statistic}), sampled once a second since the last scrape.`
    // The first gauge is collected first, and sets them all.
    return { read, gauge: new Gauge({ name, help, registers: [registry], ...(index === 0 && { collect }) }) }
  })
  function collect(): void {
    for (const { gauge, read } of gauges) gauge.set(intervals.count === 0 ? 0 : read())
    intervals.reset()
  }
}
