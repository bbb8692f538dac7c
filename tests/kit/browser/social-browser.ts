/** A person with a node process and a signed-in page. Traffic from other nodes passes through a recording proxy. */

import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import type { Browser, Locator, Page } from 'playwright-core'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import { type Machine, warmMachine } from '../nodes/machine.ts'
import { socketOf } from '../nodes/socket-path.ts'
import { done } from './done.ts'
import { goTo } from './navigate.ts'

export async function socialUser(
  cleanup: AsyncDisposableStack,
  browser: Browser,
  handle: string,
  settings: Record<string, unknown> = {},
  createMachine: () => Promise<Machine> = warmMachine,
) {
  const captured: Buffer[] = []
  const proxy = createServer((client) => {
    const upstream = connect(Number(new URL(node.origin).port), '127.0.0.1')
    for (const side of [client, upstream]) side.on('data', (bytes) => captured.push(bytes))
    pipeline(client, upstream, client, () => {})
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  cleanup.defer(() => void proxy.close())
  const host = `127.0.0.1:${(proxy.address() as AddressInfo).port}`
  const machine = cleanup.use(await createMachine())
  if (Object.keys(settings).length > 0) await changeSettings(machine.data, settings)
  const node = await machine.serve(['--allow-loopback-peers', '--public-url', `http://${host}`])
  const page = await (await browser.newContext()).newPage()
  await page.goto(node.link)
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  return {
    machine,
    node,
    page,
    call: socketClient(socketOf(machine), undefined).call,
    address: `${handle}@${host}`,
    traffic: () => Buffer.concat(captured).toString('latin1'),
    go: (name: string) => goTo(page, name),
  }
}
export type SocialUser = Awaited<ReturnType<typeof socialUser>>

/** Clicks a button, and waits until its write is done. */
export async function press(within: Page | Locator, name: string): Promise<void> {
  await within.getByRole('button', { name, exact: true }).first().click()
  await done('page' in within ? within.page() : within)
}

export async function chooseLink(dialog: Locator): Promise<void> {
  await dialog.getByRole('checkbox', { name: 'Anyone with the link' }).check()
}
