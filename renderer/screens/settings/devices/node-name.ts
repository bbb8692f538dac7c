import type { Text } from '../../../app/language/language.tsx'
import type { OtherNode } from '../../../queries/nodes.ts'

/** A peer address is long and tells the user nothing. Its end is enough to tell two computers apart. */
export const nodeName = ({ url, instance }: OtherNode, text: Text): string =>
  url.startsWith('p2p:') ? text('nodes.unnamed', { mark: instance.slice(-4) }) : url
