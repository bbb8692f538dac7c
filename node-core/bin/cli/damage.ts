/** Names damaged data in the terminal. */
import type { DamageList } from '../../contract/api/damage.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { NodeClient } from '../client/client.ts'
import { number, oneLine } from './format.ts'

const MAX_LINES = 20

export const damageLines = ({ items, total }: DamageList): string[] => [
  ...items.slice(0, MAX_LINES).map(({ text }) => `  ${oneLine(text)}`),
  ...(total > MAX_LINES ? [`  and ${number(total - MAX_LINES)} more`] : []),
]

/** Undefined if nothing is damaged, or the node cannot say. */
export async function knownDamage(node: NodeClient, signal: AbortSignal): Promise<DamageList | undefined> {
  const list = await node.call('damage.list', {}, signal).catch(ignoreErrors())
  return list?.total ? list : undefined
}

export const leftOutWarning = (copy: 'backup' | 'export' | 'rebuild' | 'search' | 'sync', list: DamageList): string =>
  [`Some stored data is damaged, so this ${copy} left it out:`, ...damageLines(list), 'Run “vivim doctor --repair”.'].join('\n')
