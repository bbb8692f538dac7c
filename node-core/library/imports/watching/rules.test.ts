import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { batchOutcome, groupBySession, isCandidate, isSettled, isUnpacked, SETTLE_MS } from './rules.ts'

describe('the rules for automatic import from watched folders', () => {
  it('accept agent session files at any depth and exports only at the top level, and skip partial downloads', () => {
    const sessions = [
      'a/b.jsonl',
      '2026/11/23/rollout-x.jsonl',
      'rollout-1.json',
      'p/s/tool-results/t.txt',
      'p/s/subagents/agent-1.jsonl',
    ]
    for (const path of sessions) expect([path, isCandidate('sessions', path)]).toEqual([path, true])
    const not = [
      'a/b.md',
      'a/.b.jsonl',
      'a/b.jsonl.tmp',
      'settings.json',
      'p/x\\..\\y.jsonl',
      'c:evil.jsonl',
      'p/memory/notes.txt',
    ]
    for (const path of not) expect([path, isCandidate('sessions', path)]).toEqual([path, false])
    for (const path of ['export.zip', 'conversations.JSON', 'MyActivity.html', 'chat.jsonl'])
      expect([path, isCandidate('exports', path)]).toEqual([path, true])
    const others = [
      'x/export.zip',
      'film.mkv',
      'export.zip.crdownload',
      'export.zip.part',
      'Unconfirmed 12.crdownload',
      '~$a.html',
      '.zip',
    ]
    for (const path of others) expect([path, isCandidate('exports', path)]).toEqual([path, false])
  })

  it('recognize a folder as an unpacked export by marker files such as conversations.json', () => {
    const exports: [string, string][] = [
      ['0f3c-2026-11-02-chatgpt', 'conversations.json'],
      ['chatgpt', 'conversations-000.json'],
      ['data-2026', 'manifest-data-2026.json'],
      ['ttl', 'prod-grok-backend.json'],
      ['chats', 'chat-0b0e4a3e-9d0e-4a3e-8d0e-0b0e4a3e9d0e.json'],
      ['mine', 'vivim-export.json'],
      ['Takeout', 'archive_browser.html'],
      ['Takeout 2', 'Drive'],
    ]
    for (const [folder, name] of exports) expect([folder, isUnpacked(folder, ['x.png', name])]).toEqual([folder, true])
    const others: [string, string][] = [
      ['loom', 'package.json'],
      ['.hidden', 'conversations.json'],
      ['export.zip.download', 'conversations.json'],
      ['a\\b', 'conversations.json'],
      ['Takeout menus', 'monday.pdf'],
    ]
    for (const [folder, name] of others) expect([folder, isUnpacked(folder, [name])]).toEqual([folder, false])
  })

  it('treat a file as ready to import only when it is not empty and has not changed for a minimum time', () => {
    const file = { path: 'a', size: 1, modified: 1_000_000, state: '' }
    expect(isSettled(file, SETTLE_MS - 1, 1_001_000)).toBe(false)
    expect(isSettled(file, SETTLE_MS, 1_001_000)).toBe(true)
    // written long ago
    expect(isSettled(file, 0, 1_060_000)).toBe(true)
    // A timestamp from a skewed clock is ignored.
    expect(isSettled(file, 0, 900_000)).toBe(false)
    expect(isSettled({ ...file, size: 0 }, 10 * SETTLE_MS, 2_000_000)).toBe(false)
  })

  it('group a coding agent’s session file with the files of its subagents and its tool output', () => {
    const all = [
      'p/agent-1.jsonl',
      'p/agent-2.jsonl',
      'p/s.jsonl',
      'p/s/subagents/agent-9.jsonl',
      'p/s/tool-results/t.txt',
      'p/t.jsonl',
      'q/s.jsonl',
    ]
    const sessionOf = (path: string) => ({ 'p/agent-1.jsonl': 'p/s', 'p/agent-2.jsonl': 'p/t' })[path]
    const s = ['p/agent-1.jsonl', 'p/s.jsonl', 'p/s/subagents/agent-9.jsonl', 'p/s/tool-results/t.txt']
    for (const changed of s) expect(groupBySession([changed], all, sessionOf)).toEqual([s])
    expect(groupBySession(['q/s.jsonl', 'p/agent-2.jsonl'], all, sessionOf)).toEqual([
      ['q/s.jsonl'],
      ['p/agent-2.jsonl', 'p/t.jsonl'],
    ])
  })

  it('put every changed session file into exactly one group of files to import together', async () => {
    const path = fc.array(fc.constantFrom('a', 'b', 'subagents', 'agent-1', 'tool-results'), { minLength: 1, maxLength: 4 })
    const files = fc.uniqueArray(
      path.map((segments) => `${segments.join('/')}.jsonl`),
      { minLength: 1, maxLength: 12 },
    )
    await fc.assert(
      fc.property(files, fc.nat(), (all, n) => {
        const changed = all.filter((_, at) => (n >> at) % 2 === 1)
        const groups = groupBySession(changed, all, () => undefined)
        const taken = groups.flat()
        expect(new Set(taken).size).toBe(taken.length)
        for (const one of changed) expect(taken).toContain(one)
        for (const group of groups) expect(group.some((one) => changed.includes(one))).toBe(true)
      }),
    )
  })

  it('retry a failed multi-file import in smaller batches, but postpone an import after a disk, quota or internal error', () => {
    const failed = (code: string) => ({ state: 'failed', error: { code } })
    expect(batchOutcome({ state: 'done', error: null }, 3)).toBe('taken')
    expect(batchOutcome({ state: 'cancelled', error: null }, 3)).toBe('taken')
    expect(batchOutcome(failed('import-bomb'), 3)).toBe('smaller')
    expect(batchOutcome(failed('import-bomb'), 1)).toBe('failed')
    for (const code of ['storage-full', 'quota-exceeded', 'internal']) expect(batchOutcome(failed(code), 1)).toBe('later')
  })
})
