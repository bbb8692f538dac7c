/** Counts the activities that got a 202 and changed nothing that the user can see. */
import { Counter, type Registry } from '@prometheus-io/client'
import type { NotShownReason } from '../../../contract/api/social/delivery.ts'

export interface NotShown {
  count(reason: NotShownReason): void
  list(): Promise<{ reason: NotShownReason; count: number }[]>
}

export function createNotShown(registry: Registry): NotShown {
  const counter = new Counter({
    registers: [registry],
    name: 'vivim_federation_not_shown_total',
    help: 'Activities that were accepted but not shown.',
    labelNames: ['reason'],
  })
  return {
    count: (reason) => counter.inc({ reason }),
    list: async () =>
      (await counter.get()).values.map(({ labels, value }) => ({ reason: labels.reason as NotShownReason, count: value })),
  }
}
