import { expect, it } from 'vitest'
import { parseFileName } from './save-file.ts'

it('reads a download’s file name from Content-Disposition, preferring a valid filename* to filename', () => {
  expect(parseFileName('attachment; filename="vivim-export-2026-01-02.zip"')).toBe('vivim-export-2026-01-02.zip')
  expect(parseFileName(`attachment; filename="Gespr_ch (1).md"; filename*=UTF-8''Gespr%C3%A4ch%20%281%29.md`)).toBe(
    'Gespräch (1).md',
  )
  expect(parseFileName(`attachment; filename="plain"; filename*=UTF-8''%zz`)).toBe('plain')
  expect([parseFileName('attachment'), parseFileName(null)]).toEqual([undefined, undefined])
})
