/** The rights of a hosted user, on a node with SQLite. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { hostedAccess } from '../../node-core/app/features.ts'
import { api } from '../../node-core/contract/api/index.ts'
import { capabilities, type Method, type SessionId } from '../../node-core/contract/method.ts'
import { newPhrase } from '../../node-core/crypto/phrase.ts'
import { userMayCall } from '../../node-core/operations/hosting/rules.ts'
import { httpCaller, redeem, signInWithPhrase, signUp } from '../kit/nodes/hosting.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'

let node: SocialNode
beforeAll(async () => {
  node = await socialNode()
})
afterAll(() => node.close())

const invite = (input: { uses?: number; quota?: number; expires?: number; note?: string } = {}) =>
  node.call('hosting.create-invite', input)
const newUser = async (input?: Parameters<typeof invite>[0]) => await signUp(node.url, (await invite(input)).code)
const failure = (code: string) => ({ code })

describe('sign-up on a multi-user node', () => {
  it('is closed until the operator creates an invite code', async () => {
    const { call } = httpCaller(node.url)
    expect(await call('hosting.info', {})).toEqual({ hosting: false })
    await expect(signUp(node.url, 'anything')).rejects.toMatchObject(failure('invite-invalid'))
    await invite()
    expect(await call('hosting.info', {})).toEqual({ hosting: true })
  })

  it('gives the new account the quota set in the invite, and lets its user sign in again with the recovery phrase', async () => {
    const { code } = await invite({ quota: 5_000_000, note: 'Neighbour' })
    const user = await signUp(node.url, ` ${code.toUpperCase().replaceAll('-', ' ')}`)
    await user.call('library.capture', { text: 'my first chat' })
    const again = await signInWithPhrase(node.url, user.phrase)
    expect(await again.call('account.get', {})).toMatchObject({ did: user.did, quota: 5_000_000, phraseConfirmed: true })
    expect((await again.call('conversations.list', {})).items).toHaveLength(1)
    const [first, ...rest] = (await node.call('hosting.accounts', {})).items
    expect(first).toMatchObject({ did: node.did, role: 'operator' })
    expect(rest.at(-1)).toMatchObject({ did: user.did, note: 'Neighbour', role: 'user', state: 'active' })
    const page = await node.call('hosting.accounts', { limit: 1 })
    expect((await node.call('hosting.accounts', { cursor: page.next ?? undefined })).items).toEqual(rest)
  })

  it('creates only two accounts when four people sign up concurrently with a two-use invite code', async () => {
    const { code } = await invite({ uses: 2 })
    const results = await Promise.allSettled([1, 2, 3, 4].map(() => signUp(node.url, code)))
    const outcomes = results.map((result) => (result.status === 'fulfilled' ? 'created' : result.reason.code))
    expect(outcomes.sort()).toEqual(['created', 'created', 'invite-invalid', 'invite-invalid'])
  })

  it('refuses revoked and expired invite codes, and leaves a valid code usable after a failed attempt', async () => {
    const { call } = httpCaller(node.url)
    const revoked = await invite()
    await node.call('hosting.revoke-invite', { id: revoked.id })
    await expect(signUp(node.url, revoked.code)).rejects.toMatchObject(failure('invite-invalid'))

    const brief = await invite({ expires: Date.now() + 300 })
    const attempt = () => call('hosting.sign-up', { code: brief.code, phrase: 'no phrase' }).catch(({ code }) => code)
    await expect.poll(attempt).toBe('invite-invalid')

    const { code } = await invite()
    const { phrase } = await node.call('account.phrase', {})
    await expect(call('hosting.sign-up', { code, phrase: 'no phrase' })).rejects.toMatchObject(failure('phrase-invalid'))
    await expect(call('hosting.sign-up', { code, phrase })).rejects.toMatchObject(failure('already-there'))
    await signUp(node.url, code)
  })

  it('refuses sign-in with the operator’s recovery phrase, or with a phrase that belongs to no account on the node', async () => {
    for (const phrase of [(await node.call('account.phrase', {})).phrase, newPhrase(randomBytes)])
      await expect(signInWithPhrase(node.url, phrase)).rejects.toMatchObject(failure('not-found'))
  })
})

describe('a user on someone else’s node', () => {
  it('gets “forbidden” from every node administration method, even when the input is invalid', async () => {
    const { did } = await newUser()
    const caller = { kind: 'session', account: did, session: 'test' as SessionId, capabilities } as const
    const managesNode =
      /^(agents|watching|doctor|domains|accounts|keychain|tunnels?)\.|^backups\.(?!get)|^hosting\.(?!info|check-code|sign|recover|role|leave)/
    const others = ['network.configure', 'delivery.diagnose', 'nodes.add', 'imports.open', 'retention.set', 'account.set-quota']
    const names = [...Object.keys(api).filter((name) => managesNode.test(name)), ...others]
    for (const name of names) {
      const answer = node.node.dispatch.call(name, { invalid: true }, caller, { signal: new AbortController().signal })
      await expect(answer, name).rejects.toMatchObject(failure('forbidden'))
    }
  })

  it('cannot choose the node’s mail relays', async () => {
    const user = await newUser()
    await expect(user.call('mail.configure', { relays: [] })).rejects.toMatchObject(failure('forbidden'))
  })

  it('cannot call any API method that takes a file path or that is missing from the allow list for such users', () => {
    const allowed = Object.entries<Method>(api).filter(([name, method]) =>
      userMayCall(hostedAccess, name, method, { invited: true }),
    )
    const withPath = allowed.filter(([, { input }]) => Object.keys(input.shape).some((field) => /^(paths?|folder)$/.test(field)))
    // Blame and uploads compare their paths as text, and open nothing. A snippet's folder is refused: see the next test.
    expect(withPath.map(([name]) => name)).toEqual(expect.arrayContaining(['projects.blame', 'library.capture', 'uploads.send']))
    expect(withPath).toHaveLength(3)
    const added = api['network.configure']
    for (const name of ['printers.add', 'network.reset', 'account.reset'])
      expect(userMayCall(hostedAccess, name, added, { invited: false }), name).toBe(false)
    expect(userMayCall(hostedAccess, 'feed.reset', { ...added, scope: 'node' }, { invited: false })).toBe(false)
  })

  it('cannot save a snippet with a folder', async () => {
    const user = await newUser()
    await expect(user.call('library.capture', { text: 'mine', folder: node.data })).rejects.toMatchObject(failure('forbidden'))
  })

  it('is not offered the name model, and can neither install nor remove it', async () => {
    const [operator, user] = [await redeem(node.url, node.node.link()), await newUser()]
    const model = 'names'
    for (const name of ['models.install', 'models.remove'] as const)
      for (const id of [model, 'search'] as const)
        await expect(user.call(name, { model: id }), name).rejects.toMatchObject(failure('forbidden'))
    expect((await user.call('models.list', {})).items).toMatchObject(
      Array(2).fill({ state: 'absent', mayInstall: false, offered: false }),
    )

    expect((await operator.call('models.list', {})).items).toMatchObject(Array(2).fill({ mayInstall: true, offered: true }))
    await expect(operator.call('models.install', { model, from: node.data })).rejects.toMatchObject(failure('forbidden'))
    expect(await operator.call('models.install', { model })).toMatchObject({ state: 'installing' })
    await operator.call('models.remove', { model })
  })

  it('sees no server path or other account’s DID in the node status, and cannot read another user’s conversation', async () => {
    const [user, other] = [await newUser(), await newUser()]
    const { id: conversation } = await other.call('library.capture', { text: 'private to the other user' })
    await expect(user.call('conversations.get', { conversation })).rejects.toMatchObject(failure('not-found'))
    expect(JSON.stringify(await node.call('status.get', {}))).toContain(node.data)
    const status = JSON.stringify(await user.call('status.get', {}))
    for (const secret of [node.data, node.did, other.did]) expect(status).not.toContain(secret)
  })

  it('has the role “user”, and a storage quota that the node’s operator can change from a browser session', async () => {
    const operator = await redeem(node.url, node.node.link())
    const user = await newUser()
    expect(await user.call('hosting.role', {})).toEqual({ role: 'user', invited: true })
    expect(await operator.call('hosting.edit', { did: user.did, quota: null })).toMatchObject({ quota: null })
    await expect(operator.call('hosting.edit', { did: node.did, suspended: true })).rejects.toMatchObject(failure('conflict'))
    await expect(operator.call('hosting.delete', { did: node.did })).rejects.toMatchObject(failure('conflict'))
  })

  it('gets “quota-exceeded” for writes and uploads beyond the storage quota, until the operator raises the quota', async () => {
    const user = await newUser({ quota: 20_000 })
    const write = () => user.call('library.capture', { text: randomBytes(30_000).toString('base64') })
    await expect(write()).rejects.toMatchObject(failure('quota-exceeded'))
    await expect(user.call('imports.upload', { name: 'large.zip' }, randomBytes(30_000))).rejects.toMatchObject(
      failure('quota-exceeded'),
    )
    const attach = () => node.context.blobs.put(user.did, Readable.from([randomBytes(12_000)]))
    const { added } = await attach()
    await expect(attach()).rejects.toMatchObject(failure('quota-exceeded'))
    expect(await user.call('storage.get', {})).toMatchObject({ staging: 0, blobs: added })
    await node.call('hosting.edit', { did: user.did, quota: 1_000_000 })
    await write()
  })
})

describe('suspending an account on a multi-user node', () => {
  it('stops sessions, API tokens, streams and public pages immediately, until the account is reinstated', async () => {
    const user = await newUser()
    await user.call('profile.set', { handle: 'suspended' })
    const { token } = await user.call('tokens.create', { name: 'script' })
    const script = httpCaller(node.url, token)
    const streams = [await user.send('events.stream', {}), await script.send('events.stream', {})]
    const socket = new WebSocket(`${node.url}/ws`, { headers: { authorization: `Bearer ${token}` } })
    await once(socket, 'open')
    const closed = once(socket, 'close')
    const page = async () =>
      (await fetch(`${node.url}/actor/${user.did}`, { headers: { accept: 'application/activity+json' } })).status
    expect(await page()).toBe(200)
    const share = await user.call('shares.create', { comment: 'Hello', policy: { link: true } })
    const linked = async () => (await fetch(`${node.url}/s/${share.id}/package`)).status
    expect(await linked()).toBe(200)

    await node.call('hosting.edit', { did: user.did, suspended: true })
    expect(await linked()).toBe(404)
    await expect(user.call('account.get', {})).rejects.toMatchObject(failure('session-expired'))
    await expect(script.call('account.get', {})).rejects.toMatchObject(failure('account-suspended'))
    await expect(signInWithPhrase(node.url, user.phrase)).rejects.toMatchObject(failure('account-suspended'))
    await expect(redeem(node.url, node.node.link(user.did))).rejects.toMatchObject(failure('account-suspended'))
    const mcp = await fetch(`${node.url}/mcp`, { method: 'POST', headers: { authorization: `Bearer ${token}` } })
    expect(mcp.status).toBe(403)
    await Promise.all([closed, ...streams.map((stream) => stream.text())])
    expect(await page()).toBe(404)

    await node.stop()
    await node.start()
    await expect.poll(() => script.call('account.get', {}).catch(({ code }) => code)).toBe('account-suspended')
    await node.call('hosting.edit', { did: user.did, suspended: false })
    expect(await script.call('account.get', {})).toMatchObject({ did: user.did })
    expect(await page()).toBe(200)
  })

  it('delays the account’s incoming and outgoing messages until the account is reinstated', async () => {
    await using other = await socialNode({ handle: 'other' })
    const { did, call } = await newUser()
    await call('profile.set', { handle: 'paused' })
    await call('people.follow', { who: other.address })
    await settled(node, other)
    const { link } = await call('delivery.invite', {})
    await other.call('people.follow', { who: link })
    const { id: chat } = await other.call('chats.open', { who: did })
    await other.call('chats.send', { chat, text: 'before' })
    await settled(node, other)

    await node.call('hosting.edit', { did, suspended: true })
    const sides = [node.client(did), other.client()]
    const texts = () =>
      Promise.all(
        sides.map(async (side) => (await side.call('chats.messages', { chat })).items.filter(({ text }) => text).length),
      )
    for (const side of sides) {
      await side.call('chats.send', { chat, text: 'during' })
      await expect.poll(async () => (await side.call('delivery.status', {})).items).toMatchObject([{ error: 'peer-failed' }])
    }
    expect(await texts()).toEqual([2, 2])
    await node.call('hosting.edit', { did, suspended: false })
    await expect.poll(texts).toEqual([3, 3])
  })
})

describe('deleting an account on a multi-user node', () => {
  const blobCount = async (): Promise<number> =>
    (await readdir(join(node.data, 'blobs'), { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile()).length

  it('removes that account and its files, and leaves another account’s conversation readable', async () => {
    const [user, other] = [await newUser(), await newUser()]
    const { id: conversation } = await other.call('library.capture', { text: 'stays' })
    const before = await blobCount()
    await node.context.blobs.put(user.did, Readable.from([randomBytes(100)]))
    await user.call('library.capture', { text: 'goes' })

    expect(await node.call('hosting.delete', { did: user.did })).toEqual({ deleted: true })
    await expect(user.call('account.get', {})).rejects.toMatchObject({ status: 401 })
    await expect(signInWithPhrase(node.url, user.phrase)).rejects.toMatchObject(failure('not-found'))
    expect((await node.call('hosting.accounts', {})).items.map(({ did }) => did)).not.toContain(user.did)
    expect(await blobCount()).toBe(before)
    await other.call('conversations.get', { conversation })

    const { link } = await httpCaller(node.url).call('hosting.sign-up', { code: (await invite()).code, phrase: user.phrase })
    expect((await (await redeem(node.url, link)).call('conversations.list', {})).items).toEqual([])
  })

  it('fails with “phrase-mismatch” when the account’s own user asks for deletion with a wrong recovery phrase', async () => {
    const user = await newUser()
    await expect(user.call('hosting.leave', { phrase: newPhrase(randomBytes) })).rejects.toMatchObject(failure('phrase-mismatch'))
    await user.call('hosting.leave', { phrase: user.phrase })
    expect(node.node.accounts).not.toContain(user.did)
  })

  it('finishes at the next start when a crash interrupted the deletion', async () => {
    const { did } = await newUser()
    await node.context.writer.execute([
      { sql: "UPDATE hosted_account SET state = 'deleting', pending = 1 WHERE did = ?", parameters: [did] },
    ])
    await node.stop()
    await node.start()
    await expect.poll(async () => (await node.call('hosting.accounts', {})).items.map((one) => one.did)).not.toContain(did)
  })
})
