import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { reasons } from '../../renderer/components/reasons.ts'

it('translates only reasons that the node gives', () => {
  const folder = join(import.meta.dirname, '../../node-core')
  const files = globSync('**/*.ts', { cwd: folder }).filter((path) => !path.endsWith('.test.ts'))
  const source = files.map((path) => readFileSync(join(folder, path), 'utf8')).join('\n')
  expect(Object.keys(reasons).filter((reason) => !source.includes(`'${reason}'`))).toEqual([])
})
