import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { openLog } from './log.ts'

function newLog() {
  const folder = join(testFolder(), 'run')
  const file = join(folder, 'node.log')
  return { folder, file, log: openLog(file) }
}

it('keeps only the newest megabyte of a log file', () => {
  const { folder, file, log } = newLog()
  for (let line = 0; line < 300; line++) log.error({ line, filler: 'x'.repeat(10_000) }, 'failed')
  const sizes = readdirSync(folder).map((name) => statSync(join(folder, name)).size)
  expect(sizes).toHaveLength(2)
  expect(Math.max(...sizes)).toBeLessThan(512 * 1024 + 11_000)
  expect(readFileSync(file, 'utf8')).toContain('"line":299')
})

it('writes an info line, such as that of a finished backup', () => {
  const { file, log } = newLog()
  log.info({ operation: 'backup' }, 'backup finished')
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ operation: 'backup', msg: 'backup finished' })
})

it('leaves the messages of an error and its causes out', () => {
  const { file, log } = newLog()
  log.error({ err: new Error('Count the walnuts', { cause: new TypeError('/#link=secret') }) }, 'failed')
  expect(readFileSync(file, 'utf8')).toContain('TypeError')
  expect(readFileSync(file, 'utf8')).not.toMatch(/walnuts|link=/)
})
