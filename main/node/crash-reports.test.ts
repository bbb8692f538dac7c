import { readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { fileFolder } from '../../tests/kit/cleanup.ts'
import { createCrashReports } from './crash-reports.ts'

const root = fileFolder()
const about = { version: '1.2.3', system: 'linux x64' }
const crash = {
  what: 'node',
  at: 1_800_000_000_000,
  code: 139,
  ran: 1200,
  ready: true,
  words: 'Error: EIO, /home/ada/x',
} as const

it('lists only the 20 most recent crash reports, newest first, after more than 20 have been written', () => {
  const folder = join(root, 'some')
  const reports = createCrashReports(folder, about)
  expect(reports.list()).toEqual([])
  reports.write(crash)
  reports.write({ ...crash, code: 1 })
  expect(reports.list()).toEqual([
    { ...about, what: 'node', at: crash.at, code: 1, ran: 1200, ready: true, lines: ['Error EIO'] },
    { ...about, what: 'node', at: crash.at, code: 139, ran: 1200, ready: true, lines: ['Error EIO'] },
  ])
  for (let n = 0; n < 30; n++) reports.write({ ...crash, at: crash.at + 1 + n })
  expect(reports.list()).toHaveLength(20)
  expect(reports.list()[0]?.at).toBe(crash.at + 30)
  if (process.platform !== 'win32') expect(statSync(folder).mode & 0o77).toBe(0)
  reports.clear()
  expect(readdirSync(folder)).toEqual([])
})

it('ignores unrelated files in the crash report folder, and lists no reports when the folder cannot be created', () => {
  const folder = join(root, 'odd')
  const reports = createCrashReports(folder, about)
  reports.write(crash)
  writeFileSync(join(folder, '1800000000001-0.json'), '{')
  writeFileSync(join(folder, 'notes.txt'), 'mine')
  expect(reports.list()).toHaveLength(1)
  reports.clear()
  expect(readdirSync(folder)).toEqual(['notes.txt'])

  const blocked = join(root, 'file')
  writeFileSync(blocked, '')
  const none = createCrashReports(join(blocked, 'in'), about)
  none.write(crash)
  expect(none.list()).toEqual([])
})
