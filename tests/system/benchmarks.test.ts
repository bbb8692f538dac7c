/** Runs every benchmark once at a tiny size, so that none breaks unnoticed. Targets mean nothing at these sizes. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { postgresPrograms } from '../../resources/cluster/postgres.ts'
import { testFolder } from '../kit/cleanup.ts'
import { leaveOut, type Requirement, requires, requiresPrograms } from '../kit/requires.ts'
import { requiresCitus } from '../kit/services/postgres.ts'
import { soak } from '../kit/soak.ts'

const folder = join(import.meta.dirname, '../bench')
const names = globSync('*.ts', { cwd: folder }).map((file) => basename(file, '.ts'))

const DEFAULT_SIZE = 20
/** Messages that a library needs to have rare words. */
const LIBRARY = 5000
const setups: Record<string, { size?: number; args?: string[]; needs?: Requirement[]; programs?: readonly string[] }> = {
  'against': { size: 200, needs: ['release'] },
  'capture': { needs: ['chromium'] },
  'chat-catch-up': { size: 200 },
  'cluster': { programs: postgresPrograms },
  'cluster-citus': { size: 4 },
  'connector': { size: 3 },
  'conversation': { size: 1000 },
  'day': { size: 100, needs: ['chromium', 'mail', 'network'] },
  'desktop-start': { size: LIBRARY, args: ['--import', '20000'], needs: ['desktop'] },
  'doc': { size: 200 },
  'draw-share': { size: 1 },
  'feed': { size: 1000 },
  'first-search': { size: LIBRARY },
  'first-share': { needs: ['network', 'nat', 'kubo'] },
  'idle-contacts': { size: 6 },
  'mail': { size: 3, needs: ['mail', 'network'] },
  'pds': { size: 1 },
  'peer-crowd': { needs: ['network', 'nat', 'kubo'] },
  'peer-start': { needs: ['network'] },
  'phone-start': { size: 3, needs: ['chromium'] },
  'post-open': { size: 80, needs: ['chromium'] },
  'redact': { size: 32_000, needs: ['release'] },
  'redactions': { needs: ['release'] },
  'scope': { size: 60 },
  'search': { size: 10 * LIBRARY },
  'segment-size': { size: 500 },
  'share-page': { size: 200, needs: ['chromium'] },
  'share-redactions': { needs: ['release'] },
  'social': { size: 1 },
  'start-cpu': { needs: ['release'] },
  'sync-initial': { size: 200 },
  'ui': { size: LIBRARY, needs: ['chromium'] },
  'update-cost': { needs: ['chromium'] },
  'window-start': { size: 3, needs: ['chromium', 'release'] },
}

/** Stands in for the data sets of `search-quality`, which are not in the repository. */
const dialogue = {
  speaker_a: 'Ada',
  session_1: [{ speaker: 'Ada', text: 'I sowed the fennel in May.' }],
  qa: [{ question: 'When was the fennel sown?', category: 1, evidence: ['D1:1'] }],
}

/** Stands in for the data sets of `name-quality`. */
const labelledNames = {
  'PUPA_TNB.csv': 'user_query\nWhen is fennel sown?\n',
  'en_ewt-ud-test.iob2': '# newdoc id = email-1\n# text = Thanks Maria\n1\tThanks\tO\n2\tMaria\tB-PER\n',
}

it.for(names)('the benchmark %s runs to its end and prints its figures', async (name, test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  const { size = DEFAULT_SIZE, args = [], needs = [], programs = [] } = setups[name] ?? {}
  for (const need of needs) await requires(test, need)
  requiresPrograms(test, ...programs)
  if (name === 'cluster-citus') requiresCitus(test)
  const data = testFolder()
  for (const [file, content] of Object.entries({ 'dialogue.json': JSON.stringify(dialogue), ...labelledNames }))
    await writeFile(join(data, file), content)

  const command = ['--expose-gc', join(folder, `${name}.ts`), '--size', String(size), '--rounds', '1', ...args]
  const child = spawn(process.execPath, command, {
    env: { ...process.env, SEARCH_DATA: data, NAME_DATA: data },
    signal: test.signal,
  })
  const [output, log, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')])
  expect(output, log).toContain('"target"')
  const figures = JSON.parse(output)
  expect(figures.ours, log).toBeTypeOf('number')
  expect(code, log).toBe(figures.ok ? 0 : 1)
})
