import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { CREDENTIAL_RULES } from '../../text/found-credentials.ts'

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8').replaceAll('\r', '')

test('CREDENTIAL_RULES changes with the rules, so that stored results are not used after a change', () => {
  const files = new Set(['locate-credentials.ts', 'bare-secrets.ts', '../../contract/library/part-texts.ts'])
  for (const file of files)
    for (const [, path = ''] of read(file).matchAll(/from '(\.\/.+)'/g)) files.add(join(dirname(file), path))
  const secretlint = read('../../../package.json').match(/"@secretlint\/.+"/g) ?? []
  expect(CREDENTIAL_RULES).toBe(hash('sha256', [...files].map(read).concat(secretlint).join('')).slice(0, 12))
})
