/** What release 0.9.0 indexed or read wrongly is right after the upgrade, without a new import. */
import { cp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { releasedMachine, releaseMissing, releases } from '../kit/nodes/released-node.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'
import { feedIds } from '../kit/social/feed.ts'

const said = (role: string, ...texts: string[]) => ({ role, content: texts.map((text) => ({ type: 'text', text })) })
const task = [
  said('user', '<task>\nInstall v20.11.1\n</task>'),
  said('assistant', 'First copy the posts.'),
  said(
    'user',
    '[TASK RESUMPTION] The task was paused.',
    'New message to respond to with plan_mode_respond tool:\n<user_message>\nLeave the comments\n</user_message>',
  ),
]

describe('a store of 0.9.0', () => {
  const cleanup = new AsyncDisposableStack()
  let node: SocialNode
  let post: string
  const find = async (q: string) => (await node.call('search.find', { q, prefix: false, in: 'all' })).items

  beforeEach((context) => requires(context, 'release'))
  afterAll(() => cleanup.disposeAsync())
  beforeAll(async () => {
    if (releaseMissing()) return
    const old = cleanup.use(await userOn(await releasedMachine({}, releases['0.9.0']), 'ada'))
    const file = join(old.machine.folder, 'api_conversation_history.json')
    await writeFile(file, JSON.stringify(task))
    await old.machine.done(['import', file])
    post = (await old.call('shares.create', { comment: 'Soup ٢٠٢٦ ＃料理 #نرم\u200cافزار', policy: { public: true } })).id
    await vi.waitUntil(async () => (await old.call('search.find', { q: 'soup', in: 'posts' })).items.length > 0, longPoll)
    await old.stop()
    const prepare = (data: string) => cp(old.machine.data, data, { recursive: true })
    node = cleanup.use(await socialNode({ prepare, keychain: openQuickKeychain }))
  }, 240_000)

  it('has its library indexed again', async () => {
    await expect.poll(() => find('20.11.1'), longPoll).not.toEqual([])
  })

  it('has its posts indexed again', async () => {
    await expect.poll(() => find('2026'), longPoll).toMatchObject([{ kind: 'post' }])
    expect(await find('soup')).toHaveLength(1)
  })

  it('lists a post under its whole tags', async () => {
    await expect.poll(() => feedIds(node, { tag: '料理' }), longPoll).toEqual([post])
    expect(await feedIds(node, { tag: 'نرمافزار' })).toEqual([post])
    expect(await feedIds(node, { tag: 'نرم' })).toEqual([])
  })

  it('shows what resumed a Cline task as the user’s prompt', async () => {
    await expect.poll(() => find('"leave the comments"'), longPoll).toMatchObject([{ role: 'user' }])
  })
})
