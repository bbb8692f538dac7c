/** With `DELIVERY_TRACE=1`, a schedule of visits prints what each visit read and sent, and what is missing after each round. */
import type { Machine } from './machine.ts'

const isTracing = process.env['DELIVERY_TRACE'] === '1'

export function trace(line: string): void {
  if (isTracing) console.log(line)
}

/** Lists the running node's messages from now on. */
export function watchTraffic({ node }: Machine, machines: readonly Machine[]): string[] {
  const traffic: string[] = []
  if (isTracing)
    node?.delivery.extend({
      filter: ({ direction, peer, type }) =>
        traffic.push(`${type}${direction === 'in' ? '<' : '>'}${machines.find(({ did }) => did === peer)?.name}`) > 0,
    })
  return traffic
}
