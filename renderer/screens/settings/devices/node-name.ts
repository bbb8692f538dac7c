import type { Text } from '../../../app/language/language.tsx'
import type { OtherComputer } from '../../../queries/computers.ts'
import type { OtherNode } from '../../../queries/nodes.ts'

/** A peer address is long and tells the user nothing. Without a name, its end is enough to tell two computers apart. */
export function nodeName({ url, instance }: OtherNode, text: Text, computers: readonly OtherComputer[]): string {
  if (!url.startsWith('p2p:')) return url
  return computers.find((one) => one.instance === instance)?.name ?? text('nodes.unnamed', { mark: instance.slice(-4) })
}
