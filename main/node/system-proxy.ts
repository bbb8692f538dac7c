/** Tells the node which proxy the system's settings name for a URL. */
import { app } from 'electron'
import type { FromNode, ToNode } from '../../node-core/contract/desktop/desktop.ts'

export async function answerProxyQuestion(
  { request, url }: Extract<FromNode, { type: 'proxy' }>,
  reply: (message: ToNode) => void,
): Promise<void> {
  await app.whenReady()
  reply({ type: 'proxy', request, answer: await app.resolveProxy(url).catch(() => 'DIRECT') })
}
