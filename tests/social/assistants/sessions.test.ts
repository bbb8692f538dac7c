/** What the header of an agent's session and the page of its project say. */
import { randomUUID } from 'node:crypto'
import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { DAY, MINUTE } from '../../../node-core/contract/durations.ts'
import { idleTimers } from '../../kit/nodes/idle-timers.ts'
import { makeRepository, makeWorktree } from '../../kit/nodes/projects.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { claudeSession, importFile } from '../../kit/social/sessions.ts'
import { jsonLines } from '../../kit/store/importing.ts'

let home: string
let node: SocialNode
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'vivim-sessions-'))
  node = await socialNode({ home, after: idleTimers().after })
})
afterAll(async () => {
  await node.close()
  await rm(home, { recursive: true, force: true })
})

function imported(name: string, content: string) {
  const path = join(home, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
  return importFile(node, path)
}
const workOf = async (conversation: ReturnType<typeof imported>) =>
  node.call('conversations.work', { conversation: await conversation })
const edit = (file_path: string, error = false) => ({
  name: 'Edit',
  input: { file_path, old_string: 'one', new_string: 'two\nthree' },
  result: 'Done.',
  error,
})
const at = (minutes: number) => new Date(Date.UTC(2026, 0, 1) + minutes * MINUTE).toISOString()

/** A Claude Code session of prompts, and of responses with an id and a number of output tokens. */
function claudeFile(cwd: string, ...lines: { minute: number; response?: string; output?: unknown; gitBranch?: string }[]) {
  const sessionId = randomUUID()
  const records = lines.map(({ minute, response, output, gitBranch = 'main' }, n) => {
    const usage = { input_tokens: 3, output_tokens: output, cache_read_input_tokens: 500, cache_creation_input_tokens: 40 }
    const content = [{ type: 'text', text: `Line ${n}` }]
    const message = response ? { role: 'assistant', id: response, model: 'opus', content, usage } : { role: 'user', content }
    return { type: message.role, uuid: randomUUID(), sessionId, cwd, gitBranch, timestamp: at(minute), message }
  })
  return imported(`files/${sessionId}.jsonl`, jsonLines(...records))
}

describe('a session’s facts', () => {
  it('leaves long pauses out of the duration', async () => {
    const lines = [{ minute: 0 }, { minute: 4, response: 'a' }, { minute: 600 }, { minute: 603, response: 'b' }]
    expect((await workOf(claudeFile('/work', ...lines))).duration).toBe(7 * MINUTE)
  })

  it('names the last branch', async () => {
    const work = await workOf(claudeFile('/work', { minute: 0 }, { minute: 1, response: 'a', gitBranch: 'fix-login' }))
    expect(work.branch).toBe('fix-login')
  })

  it('lists the changed files without failed edits', async () => {
    const session = claudeSession(home)
    session.turn('Fix it', 'Fixed.', edit('/work/a.ts'), edit('/work/b.ts', true), edit('/work/a.ts'))
    expect((await workOf(session.importInto(node))).files).toEqual([{ path: '/work/a.ts', added: 4, removed: 2 }])
  })

  it('follows a session that grows', async () => {
    const session = claudeSession(home)
    session.turn('Fix it', 'Fixed.', edit('/work/a.ts'))
    await workOf(session.importInto(node))
    session.turn('And the other', 'Fixed.', edit('/work/b.ts'))
    expect((await workOf(session.importInto(node))).files).toHaveLength(2)
  })

  it('erases the stored facts of a deleted conversation', async () => {
    const stored = async () => {
      await node.node.idle()
      return (await node.context.reader.all("SELECT sort FROM cached WHERE collection = 'sessions.facts'", [])).length
    }
    const conversation = claudeFile('/work', { minute: 0 }, { minute: 1, response: 'a' })
    await workOf(conversation)
    const before = await stored()
    await node.call('conversations.delete', { conversation: await conversation })
    expect(await stored()).toBe(before - 2)
  })
})

// ccusage 20.0.24 gives the same totals for these records of Codex, Gemini CLI and opencode.
describe('tokens', () => {
  it('counts a response of several lines once, with its last numbers', async () => {
    const lines = [{ minute: 0 }, { minute: 1, response: 'a', output: 1 }, { minute: 1, response: 'a', output: 70 }]
    expect((await workOf(claudeFile('/work', ...lines))).tokens).toEqual([
      { model: 'opus', input: 3, output: 70, cacheRead: 500, cacheWrite: 40 },
    ])
  })

  it.each([-5, 1.5, '9', 1e300, null])('ignores the count %j', async (output) => {
    const { tokens } = await workOf(claudeFile('/work', { minute: 0 }, { minute: 1, response: 'a', output }))
    expect(tokens).toMatchObject([{ input: 3, output: 0 }])
  })

  it('skips the reports that Codex repeats', async () => {
    const usage = (input_tokens: number, cached_input_tokens: number, output_tokens: number) => ({
      input_tokens,
      cached_input_tokens,
      output_tokens,
    })
    const report = (total_token_usage: object, last_token_usage?: object) => ({
      type: 'event_msg',
      payload: { type: 'token_count', info: { total_token_usage, last_token_usage } },
    })
    const said = (role: string, type: string) => ({
      type: 'response_item',
      payload: { type: 'message', role, content: [{ type, text: role }] },
    })
    const lines = [
      { type: 'session_meta', payload: { id: randomUUID(), cwd: '/work', git: { branch: 'topic' } } },
      { type: 'turn_context', payload: { model: 'gpt' } },
      said('user', 'input_text'),
      said('assistant', 'output_text'),
      report(usage(1000, 400, 50), usage(1000, 400, 50)),
      report(usage(1000, 400, 50), usage(1000, 400, 50)),
      report(usage(3000, 1400, 80), usage(2000, 1000, 30)),
      report(usage(3500, 1400, 90)),
    ].map((line, n) => ({ timestamp: at(n), ...line }))
    expect(await workOf(imported('files/rollout-a.jsonl', jsonLines(...lines)))).toMatchObject({
      branch: 'topic',
      tokens: [{ model: 'gpt', input: 2100, output: 90, cacheRead: 1400, cacheWrite: 0 }],
    })
  })

  const asked = { id: 'q', timestamp: at(0), type: 'user', content: 'Why?' }
  const gemini = { input: 1000, output: 50, cached: 400, thoughts: 7, tool: 3, total: 1060 }
  const opencode = { input: 1000, output: 50, reasoning: 7, cache: { read: 400, write: 30 } }
  const qwen = { promptTokenCount: 1000, candidatesTokenCount: 50, thoughtsTokenCount: 7, cachedContentTokenCount: 400 }
  const text = [{ type: 'text', text: 'Because.' }]
  it.each([
    [
      'session-gemini.json',
      JSON.stringify({
        sessionId: 's',
        projectHash: 'p',
        startTime: at(0),
        messages: [asked, { id: 'a', timestamp: at(1), type: 'gemini', content: 'Because.', model: 'm', tokens: gemini }],
      }),
      [603, 57, 400, 0],
    ],
    [
      'opencode.json',
      JSON.stringify({
        info: { id: 'ses_1', title: 'Why', directory: '/work', time: { created: 1, updated: 2 } },
        messages: [{ info: { id: 'msg_1', sessionID: 'ses_1', role: 'assistant', modelID: 'm', tokens: opencode }, parts: text }],
      }),
      [1000, 57, 400, 30],
    ],
    [
      'pi.jsonl',
      jsonLines(
        { type: 'session', version: 3, id: 'p', timestamp: at(0), cwd: '/work' },
        {
          type: 'message',
          id: 'a',
          parentId: null,
          timestamp: at(1),
          message: { role: 'assistant', model: 'm', content: text, usage: { input: 9, output: 8, cacheRead: 7, cacheWrite: 6 } },
        },
      ),
      [9, 8, 7, 6],
    ],
    [
      'qwen.jsonl',
      jsonLines({
        uuid: 'a',
        parentUuid: null,
        sessionId: 'q',
        timestamp: at(0),
        type: 'assistant',
        cwd: '/work',
        model: 'm',
        message: { role: 'model', parts: [{ text: 'Because.' }] },
        usageMetadata: qwen,
      }),
      [600, 57, 400, 0],
    ],
  ])('reads the counts in %s', async (name, content, [input, output, cacheRead, cacheWrite]) => {
    expect((await workOf(imported(`files/${name}`, content))).tokens).toEqual([
      { model: 'm', input, output, cacheRead, cacheWrite },
    ])
  })
})

describe('the original session', () => {
  const originalOf = async (session: ReturnType<typeof claudeSession>) =>
    node.call('conversations.original', { conversation: await session.importInto(node) })
  function started(options: Parameters<typeof claudeSession>[1]) {
    const session = claudeSession(home, options)
    session.turn('Why?', 'Because.')
    return session
  }

  it('gives the command to resume it while its file exists', async () => {
    const session = started({ cwd: '/my work' })
    const conversation = await session.importInto(node)
    const { command } = await node.call('conversations.original', { conversation })
    expect(command).toBe(`cd '/my work' && claude --resume ${session.id}`)
    rmSync(session.path)
    expect(await node.call('conversations.original', { conversation })).toEqual({ command: null, running: false })
  })

  it('is running only while both its file and its last message are recent', async () => {
    const [live, stopped, copied] = [Date.now() - MINUTE, Date.now() - 9 * MINUTE, Date.now() - DAY].map((start) =>
      started({ start }),
    )
    if (!live || !stopped || !copied) throw new Error('unreachable')
    utimesSync(stopped.path, new Date(), new Date(Date.now() - 9 * MINUTE))
    const running = []
    for (const session of [live, stopped, copied]) running.push((await originalOf(session)).running)
    expect(running).toEqual([true, false, false])
  })
})

describe('a project’s sums', () => {
  const projectOf = async (conversation: ReturnType<typeof imported>) =>
    (await node.call('conversations.get', { conversation: await conversation })).projectId ?? ''
  async function sumsOf(project: string, filter: { private?: false } = {}) {
    for (;;) {
      const work = await node.call('projects.work', { project, ...filter })
      if (work.pending === 0) return work
    }
  }

  it('counts a response once although a resumed session repeats it', async () => {
    const first = [{ minute: 0 }, { minute: 1, response: 'shared', output: 70 }]
    await claudeFile('/resumed', ...first)
    const project = await projectOf(claudeFile('/resumed', ...first, { minute: 2 }, { minute: 3, response: 'new', output: 5 }))
    expect((await sumsOf(project)).tokens).toEqual([{ model: 'opus', input: 6, output: 75, cacheRead: 1000, cacheWrite: 80 }])
  })

  it('counts conversations by week', async () => {
    await claudeFile('/weeks', { minute: 0 }, { minute: 1, response: 'a' })
    const project = await projectOf(claudeFile('/weeks', { minute: 20_000 }, { minute: 20_001, response: 'b' }))
    const { weeks } = await node.call('projects.activity', { project, until: Date.UTC(2026, 0, 22) })
    expect(weeks.slice(-4)).toEqual([0, 1, 1, 0])
  })

  describe('of a repository with worktrees', () => {
    let project: string
    const ids: Awaited<ReturnType<typeof imported>>[] = []
    beforeAll(async () => {
      const root = makeRepository(join(home, 'shop'), 'git@git.example.org:acme/shop.git')
      const trees = [join(home, 'shop-fix'), join(root, '.claude/worktrees/x')].map((tree) => makeWorktree(root, tree))
      mkdirSync(join(root, 'src'))
      const places = [...trees.map((cwd) => [cwd, join(cwd, 'src/cart.ts')]), [join(root, 'src'), 'cart.ts']]
      for (const [n, [cwd = '', path = '']] of places.entries()) {
        const session = claudeSession(home, { cwd, start: Date.UTC(2026, 0, 1 + n) })
        const commit = {
          name: 'Bash',
          input: { command: 'git commit -am x' },
          result: `[main abc123${n}] Fix ${n}\n 1 file changed`,
        }
        session.turn(`Task ${n}`, 'Done.', edit(path), edit('/tmp/plan.md'), commit)
        const conversation = session.importInto(node)
        ids.push(await conversation)
        project = await projectOf(conversation)
      }
    }, 60_000)

    it('lists a file once for all checkouts, and none from outside', async () => {
      expect((await sumsOf(project)).files).toMatchObject([{ path: 'src/cart.ts', sessions: 3, added: 6, removed: 3 }])
    })

    it('leads from a commit to the command that made it', async () => {
      const [commit] = (await sumsOf(project)).commits
      expect(commit).toMatchObject({ hash: 'abc1232', subject: 'Fix 2', title: 'Task 2', conversation: ids[2] })
      expect(await node.call('units.get', { unit: commit?.unit ?? ('' as never) })).toMatchObject({
        kind: 'tool-call',
        name: 'Bash',
      })
    })

    it('can leave out a private session', async () => {
      await node.call('projects.set-private', { conversations: ids.slice(2), private: true })
      const { files, commits } = await sumsOf(project, { private: false })
      expect([files[0]?.sessions, commits.length]).toEqual([2, 2])
    })
  })
})
