/** Prometheus metrics. Labels are transport names and error codes, never hosts or accounts. */
import { Counter, Gauge } from '@prometheus-io/client'
import type { ContextWith } from '../../base/feature.ts'
import { ignoreErrors } from '../../contract/errors.ts'

export interface DeliveryMetrics {
  readonly sent: Counter<'transport' | 'result'>
  readonly received: Counter<'result'>
}

export function createDeliveryMetrics({ metrics, reader }: ContextWith<'metrics' | 'reader'>): DeliveryMetrics {
  const registers = [metrics]
  new Gauge({
    registers,
    name: 'vivim_delivery_pending',
    help: 'Deliveries in the queue.',
    async collect() {
      const sql = 'SELECT count(*) AS count FROM delivery_queue WHERE due IS NOT NULL'
      this.set((await reader.get<{ count: number }>(sql).catch(ignoreErrors('unavailable')))?.count ?? Number.NaN)
    },
  })
  return {
    sent: new Counter({
      registers,
      name: 'vivim_delivery_sent_total',
      help: 'Attempts to send.',
      labelNames: ['transport', 'result'],
    }),
    received: new Counter({
      registers,
      name: 'vivim_delivery_received_total',
      help: 'Messages and requests received.',
      labelNames: ['result'],
    }),
  }
}
