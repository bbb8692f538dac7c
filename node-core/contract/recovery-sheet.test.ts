import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { newPhrase } from '../crypto/phrase.ts'
import { isBesideBackups, phraseOnSheet, recoverySheet } from './recovery-sheet.ts'

it('reads the phrase back from a sheet in any language, with any folder and line ending', async () => {
  const entropy = fc.uint8Array({ minLength: 32, maxLength: 32 })
  const folder = fc.oneof(fc.string({ unit: 'binary' }), fc.constant('\n 1. a 2. b 3. c 4. d\n'))
  const language = fc.constantFrom('en', 'de-AT', 'es', 'ja', 'ar', 'fi')
  await fc.assert(
    fc.property(entropy, folder, language, fc.constantFrom('\n', '\r\n'), (bytes, name, code, ending) => {
      const phrase = newPhrase(() => bytes)
      expect(phraseOnSheet(recoverySheet(phrase, `/${name}`, code).replaceAll('\n', ending))).toBe(phrase)
    }),
  )
})

it.each([
  ['/media/usb/sheet.txt', '/media/usb/VIVIM Backups', true],
  ['/media/usb/papers/sheet.txt', '/media/usb/VIVIM Backups', true],
  ['E:\\copies\\sheet.txt', 'E:\\copies', true],
  ['/home/ada/Dropbox/a/b/sheet.txt', '/home/ada/Dropbox/c/d', true],
  ['/home/ada/sheet.txt', '/home/ada/Dropbox/VIVIM Backups', false],
  ['/media/usb2/sheet.txt', '/media/usb/VIVIM Backups', false],
])('says whether %s is beside the backups in %s: %s', (file, backups, expected) => {
  expect(isBesideBackups(file, backups)).toBe(expected)
})
