/** The type of a CSS module allows every name, so the compiler misses a class that was renamed or deleted. */
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'

const ROOT = join(import.meta.dirname, '../..')
const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8')

function missingClasses(file: string): string[] {
  const source = read(file)
  const code = source.replaceAll(/^import .*/gm, '')
  return [...source.matchAll(/^import (\w+) from '(.*\.module\.css)'/gm)].flatMap(([, name, sheet]) => {
    const defined = new Set(read(join(dirname(file), sheet)).match(/(?<=\.)[a-z][\w-]*/gi))
    const used = code.match(new RegExp(`(?<=(?<![\\w.'\`/-])${name}\\.)\\w+`, 'g')) ?? []
    return used.filter((one) => !defined.has(one)).map((one) => `${file}: ${name}.${one}`)
  })
}

it('finds each class that a component uses in its style sheet', () => {
  expect(globSync('renderer/**/*.{ts,tsx}', { cwd: ROOT }).flatMap(missingClasses)).toEqual([])
})
