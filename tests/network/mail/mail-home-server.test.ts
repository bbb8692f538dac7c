/** Adding and managing a home server, with the command for a server without Docker. The tests are the steps of one story. */
import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { serverCommand } from '../../../node-core/contract/home-server.ts'
import { freePort } from '../../../resources/cluster/service.ts'
import { mailMachine, mailNode, soon } from '../../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { backUp } from '../../kit/nodes/restores.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { setUpWith } from '../../kit/requires.ts'
import { textsOn } from '../simulator/computer-world.ts'

let relay: TestRelay
let laptop: SocialNode
let server: Awaited<ReturnType<typeof newServer>>
let link: string

async function newServer() {
  const machine = await mailMachine([relay])
  const address = `127.0.0.1:${await freePort()}`
  let child: ReturnType<typeof machine.start> | undefined
  const stop = async () => child?.kill() && (await once(child, 'exit'))
  return {
    ...machine,
    address,
    stop,
    call: socketClient(socketOf(machine), undefined).call,
    page: async () => (await fetch(`http://${address}`)).text(),
    async run(joinLink: string): Promise<void> {
      await stop()
      child = machine.start([
        ...serverCommand(address, joinLink).split(' ').slice(1),
        '--host',
        '127.0.0.1',
        '--allow-loopback-peers',
      ])
    },
  }
}
const newLink = async () => (await laptop.call('pairings.create', { homeServer: server.address })).computerLink ?? ''
const waiting = async () => (await laptop.call('pairings.list', {})).items[0]
const listed = async () => (await laptop.call('servers.list', {})).items
const problemKinds = async () => (await laptop.call('problems.list', { all: true })).items.map(({ kind }) => kind)
const homeName = async () => (await laptop.call('computers.home', {})).name

async function approve(): Promise<void> {
  await soon(server.page).toContain('Compare the numbers')
  const [fingerprint = ''] = /\d{4} \d{4} \d{4}/.exec(await server.page()) ?? []
  await laptop.call('pairings.confirm', { pairing: (await waiting())?.pairing ?? '', fingerprint, full: true })
  await soon(listed).toMatchObject([{ address: server.address, lastBackup: expect.any(Number), lastSynced: expect.any(Number) }])
  await soon(homeName).toBe('Home server')
}

setUpWith('mail', async (cleanup) => {
  relay = cleanup.use(await mailRelay())
  relay.rules.rate = { perMinute: 6000, burst: 1000 }
  laptop = cleanup.use(await mailNode('ada', [relay]))
  server = cleanup.use(await newServer())
})

it('gives a neighbour who uses the link first nothing without approval', async () => {
  await using neighbour = await newServer()
  link = await newLink()
  await neighbour.run(link)
  await soon(neighbour.page).toContain('Compare the numbers')
  await server.run(link)
  await soon(server.page).toContain('deny any request that waits there')
  await laptop.call('pairings.cancel', { pairing: (await waiting())?.pairing ?? '' })
  await soon(neighbour.page).toContain('The request was denied')
  expect((await laptop.call('devices.list', {})).items).toHaveLength(1)
})

it('joins although the laptop and the server restart before the approval', async () => {
  link = await newLink()
  await laptop.stop()
  await server.run(link)
  await soon(server.page).toContain('Waiting for your computer')
  await laptop.start()
  await soon(server.page).toContain('Compare the numbers')
  await server.run(link)
  expect(await problemKinds()).toContain('no-backup')
  await approve()
  expect(await problemKinds()).not.toContain('no-backup')
  expect(await listed()).toMatchObject([{ problems: [] }])
  expect((await server.call('account.get', {})).did).toBe(laptop.did)
})

it('shows the server’s problems on the laptop', async () => {
  await rm(`${server.data}-backups`, { recursive: true })
  await expect(server.call('backups.run', {})).rejects.toThrow()
  await server.stop()
  await expect(laptop.call('pairings.create', { via: (await listed())[0]?.id })).rejects.toMatchObject({
    code: 'peer-unreachable',
  })
  await server.run(link)
  await soon(listed).toMatchObject([{ problems: [{ kind: 'backup-failed' }] }])
  expect((await laptop.call('problems.list', {})).items).toMatchObject([{ kind: 'server-problem', subject: 'Home server' }])
})

it('authorizes the server again after the laptop’s replacement has revoked the laptop', async () => {
  await using bo = await mailNode('bo', [relay])
  const { id: circle } = await server.call('circles.create', { name: 'Bakers' })
  await bo.call('invites.accept', { text: (await server.call('invites.create', { circle })).link })
  await soon(async () => (await bo.call('circles.list', {})).items).toHaveLength(1)
  const { device: lost } = laptop.context.accountOf(laptop.did)
  await using backup = await backUp(laptop)
  await backup.restore()
  await laptop.call('devices.revoke', { device: lost })
  const [before] = await listed()
  expect(before).toMatchObject({ needsAuthorization: true })

  const { id, formerRevoked } = await laptop.call('servers.authorize', { device: before?.id ?? lost })
  expect([formerRevoked, await listed()]).toMatchObject([true, [{ id, needsAuthorization: false }]])
  await soon(async () => (await laptop.call('delivery.status', {})).home.device).toBe(id)
  expect(await laptop.call('pairings.create', { via: id })).toMatchObject({ code: expect.any(String) })
  await laptop.stop()
  await server.call('shares.create', { comment: 'With the new key', policy: { circles: [circle] } })
  await soon(() => textsOn(bo)).toContain('With the new key')
  // The laptop may then lack the server's latest mailboxes, which come back in the next test.
  await server.stop()
  await laptop.start()
})

it('adds a revoked server again with a new link', async () => {
  await laptop.call('devices.revoke', { device: (await listed())[0]?.id ?? laptop.did })
  expect(await listed()).toEqual([])
  await soon(homeName).toBe('new laptop')
  await soon(newLink).not.toBe('')
  await server.run(await newLink())
  await soon(server.page).toContain('Compare the numbers')
  const addresses = async () =>
    (await laptop.call('mail.status', {})).relays.filter(({ retired }) => !retired).map(({ address }) => address)
  const before = await addresses()
  await approve()
  await soon(addresses).toEqual(before)
})
