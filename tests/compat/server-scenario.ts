/** Records a desktop, its home server and a laptop. The desktop revokes the laptop unaware of its last change, while the server is off. */
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { serverCommand } from '../../node-core/contract/home-server.ts'
import { freePort } from '../../resources/cluster/service.ts'
import { connectedToMail, trusting, until } from '../kit/mail/nodes.ts'
import { mailRelay } from '../kit/mail/relay.ts'
import type { Machine } from '../kit/nodes/machine.ts'
import { followNode } from '../kit/nodes/paired-nodes.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { saveStore } from './scenario.ts'

export async function recordServer(target: string, newMachine: (options?: { bare: boolean }) => Promise<Machine>): Promise<void> {
  mkdirSync(target)
  await using cleanup = new AsyncDisposableStack()
  const relay = cleanup.use(await mailRelay())
  relay.rules.rate = { perMinute: 6000, burst: 1000 }
  async function ada(machine: Machine, deviceName: string): Promise<ProcessNode> {
    const node = cleanup.use(await userOn(await trusting([relay], machine), 'ada', undefined, { mail: true, deviceName }))
    await connectedToMail(node, 1)
    return node
  }
  const titlesOn = async ({ call }: ProcessNode) => (await call('conversations.list', {})).items.map(({ title }) => title)
  const capture = ({ machine }: ProcessNode, title: string) => machine.done(['capture', `${title}.`, '--title', title])

  const desktop = await ada(await newMachine(), 'desktop')
  const second = await newMachine()
  await second.done(['config', 'set', 'deviceName', 'laptop'])
  await followNode(second, desktop.machine, desktop.origin)
  const laptop = await ada(second, 'laptop')
  await capture(laptop, 'Before the revocation')
  await until(async () => (await titlesOn(desktop)).length === 1)
  await laptop.stop()

  const server = cleanup.use(await trusting([relay], await newMachine()))
  await server.done(['config', 'set', 'deviceName', 'Home server'])
  const address = `127.0.0.1:${await freePort()}`
  const { pairing, computerLink: joinLink } = await desktop.call('pairings.create', { homeServer: address })
  if (!joinLink) throw new Error('The desktop has no mailbox.')
  const child = server.start([
    ...serverCommand(address, joinLink).split(' ').slice(1),
    ...['--host', '127.0.0.1', '--allow-loopback-peers'],
  ])
  const claim = async () => (await desktop.call('pairings.list', {})).items.find((one) => one.pairing === pairing)?.device
  await until(async () => Boolean(await claim()))
  await desktop.call('pairings.confirm', { pairing, fingerprint: (await claim())?.fingerprint ?? '', full: true })
  await until(async () => Boolean((await desktop.call('servers.list', {})).items[0]?.lastSynced))
  await until(async () => (await desktop.call('computers.home', {})).name === 'Home server')
  await desktop.stop()
  child.kill()
  await once(child, 'exit')

  await laptop.start()
  await capture(laptop, 'Unseen by the desktop')
  await laptop.machine.done(['backup', join(target, 'laptop-backup.vivim')])
  await laptop.stop()
  await desktop.start()
  const revoked = (await desktop.call('devices.list', {})).items.find(({ name }) => name === 'laptop')?.did
  if (!revoked) throw new Error('The desktop does not list the laptop.')
  await desktop.call('devices.revoke', { device: revoked })

  const made = {
    revoked,
    address,
    joinLink,
    titles: await titlesOn(desktop),
    devices: (await desktop.call('devices.list', {})).items,
    home: await desktop.call('computers.home', {}),
  }
  writeFileSync(join(target, 'phrase.txt'), `${(await desktop.call('account.phrase', {})).phrase}\n`)
  await desktop.stop()
  for (const [name, node] of Object.entries({ desktop, laptop, server: { machine: server } }))
    saveStore(node, join(target, `${name}.tar.gz`))
  writeFileSync(join(target, 'made.json.gz'), gzipSync(JSON.stringify({ ...made, time: Date.now(), relay: relay.snapshot() })))
}
