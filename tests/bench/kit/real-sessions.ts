/** Questions with known answers about real Claude Code sessions, and about the repository whose commits name them. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

export interface CommitLine {
  /** The sessions that the commit's `Entire-Checkpoint` trailers name. */
  sessions: string[]
  path: string
  text: string
  before: string
  after: string
}

const CHECKPOINTS = 'refs/heads/entire/checkpoints/v1'
const LINES_PER_COMMIT = 3
const NEIGHBOURS = 6

/** Evenly spaced, so that a run can be repeated. */
export const spread = <T>(items: readonly T[], count: number): T[] =>
  items.length <= count
    ? [...items]
    : Array.from({ length: count }, (_, n) => items[Math.floor(((n + 0.5) * items.length) / count)] as T)

/** A few added lines of each commit on `main` that names its sessions. */
export function commitLines(repository: string): CommitLine[] {
  const git = (args: string[], input = ''): string =>
    execFileSync('git', ['--git-dir', repository, ...args], { input, encoding: 'utf8', maxBuffer: 2 ** 30 })
  const files = git(['ls-tree', '-r', '--format=%(objectname) %(path)', CHECKPOINTS]).split('\n')
  const named = new Map<string, string[]>()
  const metadata = git(
    ['cat-file', '--batch=@@@%(rest)'],
    `${files.filter((line) => line.endsWith('metadata.json')).join('\n')}\n`,
  )
  for (const file of metadata.split('@@@').slice(1)) {
    const checkpoint = file.split('/', 2).join('')
    const ids = [...file.matchAll(/"session_id": "[^"]*?([\da-f]{8}-[\da-f-]{27})"/g)].map(([, id = '']) => id)
    named.set(checkpoint, [...(named.get(checkpoint) ?? []), ...ids])
  }
  const format = '--format=%x00%(trailers:key=Entire-Checkpoint,valueonly,separator=%x20)'
  const log = git([
    'log',
    'refs/heads/main',
    '--no-merges',
    '--grep=Entire-Checkpoint',
    format,
    '-p',
    '-w',
    '-M',
    `-U${NEIGHBOURS}`,
  ])
  return log.split('\0').flatMap((commit) => {
    const sessions = (commit.split('\n', 1)[0] ?? '').split(' ').flatMap((checkpoint) => named.get(checkpoint) ?? [])
    const added = commit.split(/^diff --git /m).flatMap((diff) => {
      const path = /^\+\+\+ b\/(.+)/m.exec(diff)?.[1]
      if (!path || /\.(?:sum|jsonl)$/.test(path)) return []
      return diff
        .split(/^@@.*\n/m)
        .slice(1)
        .flatMap((hunk) => {
          const lines = hunk.split('\n').filter((line) => /^[+ ]/.test(line))
          const between = (from: number, to: number): string =>
            lines
              .slice(Math.max(0, from), to)
              .map((line) => line.slice(1))
              .join('\n')
          return lines.flatMap((line, at) =>
            /^\+.*[a-z]/i.test(line)
              ? {
                  sessions,
                  path,
                  text: line.slice(1),
                  before: between(at - NEIGHBOURS, at),
                  after: between(at + 1, at + 1 + NEIGHBOURS),
                }
              : [],
          )
        })
    })
    return sessions.length > 0 ? spread(added, LINES_PER_COMMIT) : []
  })
}

interface Block {
  id?: string
  tool_use_id?: string
  is_error?: boolean
  content?: unknown
  input?: { command?: string; content?: string; old_string?: string; new_string?: string }
}

/** The lines that a session's edits added, and a line of each error whose very command passed after an edit. */
export function readSession(file: string): { written: Set<string>; errors: string[] } {
  const blocks = readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line.includes('"tool_use') && !line.includes('"type":"progress"') && line.endsWith('}'))
    .flatMap((line): Block[] => JSON.parse(line).message?.content ?? [])
  const calls = new Map(blocks.map(({ id, input }) => [id, input]))
  const linesOf = (text = ''): string[] => text.split('\n').map((line) => line.replace(/\s+/g, ''))
  const written = new Set<string>()
  const errors: string[] = []
  const open = new Map<string, { error: string; isEdited: boolean }>()
  for (const { tool_use_id: id, is_error: hasFailed, content } of blocks) {
    const { command, old_string: old, new_string: replaced, content: whole } = (id && calls.get(id)) || {}
    if (command) {
      const error = /^.*(?:\.\w+:\d+:|FAIL: |Error: ).*$/m.exec(String(content))?.[0].trim()
      const failed = open.get(command)
      if (hasFailed && error) open.set(command, { error, isEdited: false })
      if (!hasFailed && open.delete(command) && failed?.isEdited) errors.push(failed.error)
    } else if (!hasFailed && (replaced ?? whole) !== undefined) {
      const kept = new Set(linesOf(old))
      for (const line of linesOf(replaced ?? whole)) if (!kept.has(line)) written.add(line)
      for (const failed of open.values()) failed.isEdited = true
    }
  }
  return { written, errors }
}
