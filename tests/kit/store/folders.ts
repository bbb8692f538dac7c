/** Watched folders over a test store, with a fake clock. */

import { setImmediate } from 'node:timers/promises'
import { createProblems } from '../../../node-core/base/problems/problems.ts'
import { createScheduler } from '../../../node-core/base/scheduler.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import type { StartImport } from '../../../node-core/library/imports/job.ts'
import type { ImportJobs } from '../../../node-core/library/imports/jobs.ts'
import { listImports } from '../../../node-core/library/imports/records.ts'
import { recogniseEach } from '../../../node-core/library/imports/watching/recognise.ts'
import { createWatching } from '../../../node-core/library/imports/watching/watching.ts'
import { createWorkPolicy } from '../../../node-core/operations/admin/work-policy.ts'
import type { FakeClock } from '../clock.ts'
import type { TestStore } from './store.ts'

export interface FolderKitOptions {
  /** The node's version. */
  version?: string
  free?(): Promise<number>
  /** Called before an import of these paths. If it returns true, the import fails with an unsafe file name. */
  start?(paths: readonly string[]): boolean
  /** Whether every change is reported through `notify`. */
  isCovered?: boolean
  /** Called before formats are detected. */
  detect?(): void
  gate?(run: StartImport): Promise<void>
  /** True while `gate` holds an import back, so that time may pass although it has not finished. */
  held?(): boolean
}

/** A session of Claude Code with one question, which is its title, and the answer. */
export const session = (id: string, question: string): string =>
  `${turn(id, 0, question)}${JSON.stringify({ type: 'custom-title', customTitle: question, sessionId: id })}\n`
/** The `n`th line of a session, a question, and its answer. */
export function turn(id: string, n: number, question: string, more: { uuid?: string } & Record<string, unknown> = {}): string {
  const name = more.uuid ?? id
  const line = (at: number, role: 'user' | 'assistant', content: unknown) =>
    JSON.stringify({
      ...more,
      type: role,
      uuid: `${name}-${at}`,
      parentUuid: at === 0 || (more.uuid && at % 10 === 0) ? null : `${name}-${at - 1}`,
      sessionId: id,
      cwd: '/home/ada/loom',
      version: '2.0.1',
      timestamp: new Date(Date.UTC(2026, 9, 1) + at * 1000).toISOString(),
      message: { role, content },
    })
  return `${line(n, 'user', question)}\n${line(n + 1, 'assistant', [{ type: 'text', text: 'Yes.' }])}\n`
}

export function folderKit(store: TestStore, jobs: ImportJobs, clock: FakeClock, options: FolderKitOptions = {}) {
  const timers = new Set<{ at: number; run(): void }>()
  const errors: unknown[] = []
  const listeners: ((path: string) => void)[] = []
  const counts = { scans: 0 }
  /** Opening a database waits in real time, to see whether it is being written. */
  let recognising = 0
  const workPolicy = createWorkPolicy()
  function after(milliseconds: number, run: () => void): () => void {
    const timer = { at: clock.monotonic() + milliseconds, run }
    timers.add(timer)
    return () => void timers.delete(timer)
  }
  const scheduler = createScheduler({ clock, after, failed: () => (error) => void errors.push(error) })
  const scans = scheduler.scope('scans')
  const problems = createProblems({
    reader: store.reader,
    clock,
    keysOf: store.keyring.keysOf,
    accountOf: () => store.account,
    write: (queries) => store.writer.write(queries),
    onClose() {},
    changed() {},
    failed: () => (error) => void errors.push(error),
  })
  const watching = createWatching({
    problems,
    reader: store.reader,
    keysOf: store.keyring.keysOf,
    write: (queries) => store.writer.write(queries),
    jobs: {
      ...jobs,
      openPaths(account, name, paths, watched) {
        const spoilt = options.start?.(paths) === true
        return jobs.openPaths(account, name, spoilt ? ['../x.jsonl'] : paths, watched)
      },
    },
    recognise(folder, paths) {
      options.detect?.()
      recognising++
      return recogniseEach(folder, paths).finally(() => recognising--)
    },
    free: options.free ?? (async () => 2 ** 40),
    importing: () => {
      const { running, waiting } = jobs.counts(store.account)
      return running + waiting > 0
    },
    version: options.version ?? '1',
    clock,
    workPolicy,
    after,
    scheduler: { ...scheduler, scope: (name) => (name === 'scanning a watched folder' ? scans : scheduler).scope(name) },
    listen(onChange) {
      listeners.push(onChange)
      return {
        cover() {
          counts.scans++
          return options.isCovered ?? false
        },
        close: () => {},
      }
    },
    onError: (error) => void errors.push(error),
  })

  function busy(): boolean {
    const { running, waiting } = jobs.counts(store.account)
    const onDisk = process.getActiveResourcesInfo().some((name) => /^(FSReq|CloseReq|FileHandleCloseReq)/.test(name))
    return onDisk || recognising > 0 || (running + waiting > 0 && !options.held?.())
  }
  /** Waits until scans, format detection and imports have finished, so that fake time never overtakes the real disk. */
  async function settle(): Promise<void> {
    // Between two requests, the code may yield to the event loop once.
    for (let quiet = 0; quiet < 3; quiet = busy() ? 0 : quiet + 1) await Promise.all([scans.idle(), setImmediate()])
  }
  /** Moves time on to the next timer. */
  async function step(): Promise<void> {
    const next = [...timers].sort((a, b) => a.at - b.at)[0]
    if (!next) clock.advance(1000)
    else {
      timers.delete(next)
      clock.advance(Math.max(0, next.at - clock.monotonic()))
      next.run()
    }
    await settle()
  }
  async function until(met: () => boolean): Promise<void> {
    // An import takes real time, so the steps during one do not count.
    for (let n = 0; n < 1000 && !met(); n += jobs.counts(store.account).running > 0 ? 0 : 1) await step()
    if (!met()) throw new VivimError('internal', 'It never came to that.')
  }
  return {
    watching,
    problems,
    workPolicy,
    jobs,
    errors,
    until,
    counts,
    /** Reports a change, as the operating system does. */
    notify(path: string) {
      for (const listener of listeners) listener(path)
    },
    /** Lets so many milliseconds pass. */
    async run(milliseconds: number) {
      const end = clock.monotonic() + milliseconds
      await settle()
      while ([...timers].some(({ at }) => at <= end)) await step()
      clock.advance(Math.max(0, end - clock.monotonic()))
    },
    /** Advances time until everything was scanned again and nothing is pending. */
    async idle() {
      const end = clock.monotonic() + 700_000
      await until(() => {
        const { running, waiting } = jobs.counts(store.account)
        const calm = watching.list(store.account).every(({ pending, state }) => pending === 0 && state !== 'importing')
        return running + waiting === 0 && calm && clock.monotonic() >= end
      })
    },
    imports: () => listImports(store.reader, store.account.id, store.keys, 100, 0),
  }
}
