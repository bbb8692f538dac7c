/** The Devices screen shows how much of the library each computer still lacks, and says “Synced” only when nothing is missing. */
import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { freshKeys } from '../../node-core/account/identity/index.ts'
import { claimPairing } from '../../node-core/account/sync/nodes/pairing.ts'
import { systemRandom } from '../../node-core/adapters/clock.ts'
import { httpPeer } from '../../node-core/adapters/peer-http/transport.ts'
import { backupKeyOf } from '../../node-core/contract/backup-key.ts'
import { freePort } from '../../resources/cluster/service.ts'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { openApp, press, screen, shows, waitFor } from '../kit/dom/app.ts'
import { noisePicture } from '../kit/network/public-network.ts'
import { pairedWith } from '../kit/nodes/restores.ts'
import { type SocialNode, type SocialOptions, socialNode } from '../kit/nodes/social-node.ts'

/** Two computers without mailboxes, which exchange events but no files until `resume`. */
async function pair(name: string, settings: SocialOptions['settings'] = {}) {
  const laptop = forTest(await socialNode({ handle: 'ada', settings: { deviceName: 'Laptop' } }))
  const other = forTest(await socialNode({ settings, prepare: pairedWith(laptop, { name, kind: 'server' }) }))
  const setLevel = (level: 'saving' | 'normal'): void => {
    for (const { node } of [laptop, other]) node.setWorkPolicy({ level, sync: true })
  }
  setLevel('saving')
  return { laptop, other, resume: () => setLevel('normal') }
}

async function serverPair() {
  const port = await freePort()
  return await pair('NAS', { homeServer: `127.0.0.1:${port}`, host: '127.0.0.1', port, homeServerBackups: testFolder() })
}

async function postPicture(node: SocialNode, size: number): Promise<void> {
  const { blob } = await node.client().upload('shares.add-picture', {}, Readable.from([noisePicture(size)]))
  await node.call('shares.create', { comment: 'A picture', pictures: [{ blob }], policy: { public: true } })
}

/** Approves a server that never starts. */
async function approveRestore(laptop: SocialNode, name: string): Promise<void> {
  const { pairing, link } = await laptop.call('pairings.create', { homeServer: '127.0.0.1:4747', restore: true })
  const keys = { ...freshKeys(systemRandom), name, kind: 'server' } as const
  const secret = link?.replace('/#pair=', '') ?? ''
  await claimPairing(httpPeer(laptop.url), secret, keys, AbortSignal.timeout(30_000))
  const fingerprint = (await laptop.call('pairings.list', {})).items[0]?.device?.fingerprint ?? ''
  const backupKey = Buffer.from(backupKeyOf((await laptop.call('account.phrase', {})).phrase)).toString('base64url')
  await laptop.call('pairings.confirm', { pairing, fingerprint, full: true, backupKey })
}

const entryOf = (name: string): Promise<HTMLElement> =>
  waitFor(() => screen.getByRole('button', { name: `Revoke ${name}` }).closest('li') ?? expect.unreachable())
/** A computer confirms a pushed change only at its next sync, for which the test would wait 30 seconds. */
const showsSynced = (other: SocialNode): Promise<void> =>
  waitFor(async () => {
    await other.node.idle()
    expect(document.body.textContent).toContain('Synced: both computers have everything')
  })
const countIn = (entry: HTMLElement): number => Number(/Still to copy: (\d+)/.exec(entry.textContent)?.[1] ?? 0)

it('counts what a computer that dials this one lacks, until it says that it has everything', async () => {
  const { laptop, other, resume } = await pair('Desktop')
  await postPicture(laptop, 20)
  await openApp(laptop, '/settings/devices')
  const entry = await entryOf('Desktop')
  await shows(/Still to copy: \d+ \(pieces of conversations, and files\)/, entry)
  const first = countIn(entry)
  await postPicture(laptop, 21)
  await waitFor(() => expect(countIn(entry)).toBeGreaterThan(first))
  expect(document.body.textContent).not.toContain('Synced')
  resume()
  await showsSynced(other)
  expect(document.body.textContent).not.toContain('Still to copy')
})

it('shows the count on the computer that lacks something', async () => {
  const { laptop, other, resume } = await pair('Desktop')
  await postPicture(laptop, 20)
  await openApp(other, '/settings/devices')
  await shows('Still to copy')
  await shows('Parts of the library to receive')
  expect(document.body.textContent).not.toContain('Synced')
  resume()
  await shows('Synced: both computers have everything')
})

it('stops calling a computer synced when it has missed a change', async () => {
  const { laptop, other } = await pair('Desktop')
  await openApp(laptop, '/settings/devices')
  await showsSynced(other)
  await other.stop()
  await laptop.call('notes.create', { text: 'Written while the desktop is off' })
  await shows(/Last synced .* Waiting for it to confirm that it has everything/, await entryOf('Desktop'))
})

it('says when a stopped computer last synced, instead of “Synced”', async () => {
  const { laptop, other } = await pair('Desktop')
  await openApp(other, '/settings/devices')
  await showsSynced(other)
  await laptop.stop()
  await shows(/Last synced .* Not connected/, await entryOf('Laptop'))
  expect(document.body.textContent).not.toContain('both computers have everything')
})

it('still says when it last synced with a stopped computer after its own restart', async () => {
  const { laptop, other } = await pair('Desktop')
  await openApp(other, '/settings/devices')
  await showsSynced(other)
  await laptop.stop()
  await other.stop().then(other.start)
  await openApp(other, '/settings/devices')
  await shows('Last synced', await entryOf('Laptop'))
})

it('counts what a home server lacks, until it says that it has everything', async () => {
  const { laptop, resume } = await serverPair()
  await postPicture(laptop, 20)
  await openApp(laptop, '/settings/devices')
  const entry = await entryOf('NAS')
  await shows(/Still to copy: \d+ \(pieces of conversations, files and changes\)/, entry)
  await shows('Parts of the library to send')
  expect(document.body.textContent).not.toContain('Synced')
  resume()
  await shows('Synced: the server has everything', entry)
  expect(entry.textContent).not.toMatch(/Still to copy|Restore the server/)
})

it('offers a restore instead of “Synced” when the home server stops answering', async () => {
  const { laptop, other, resume } = await serverPair()
  resume()
  await openApp(laptop, '/settings/devices')
  const entry = await entryOf('NAS')
  await shows('Synced: the server has everything', entry)
  await other.stop()
  await shows('Restore the server', entry)
  expect(entry.textContent).not.toContain('Synced')
  await press('Restore the server', entry)
  await screen.findByRole('dialog', { name: 'Restore the server' })
})

it('lists an approved server as a home server before its first report, and marks the one that it replaces', async () => {
  const { laptop, other } = await serverPair()
  await openApp(laptop, '/settings/devices')
  const lost = await entryOf('NAS')
  await shows('Last backup', lost)
  await other.stop()
  await approveRestore(laptop, 'New NAS')
  await shows(/Setting up.*Home server/, await entryOf('New NAS'))
  await shows('Lost: being replaced', lost)
})
