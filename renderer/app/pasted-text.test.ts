import { expect, it } from 'vitest'
import { pastedText, readClipboard } from './pasted-text.ts'

const link = 'https://chat.example/share/1#part'

it.for<[string, Record<string, string>, string]>([
  ['a link that is only in a URI list', { 'text/uri-list': `# A chat\r\n${link}\r\n` }, link],
  ['a link beside empty text', { 'text/plain': '', 'text/uri-list': link }, link],
  ['the text when there is a link too', { 'text/uri-list': link, 'text/plain': '# Notes' }, '# Notes'],
  ['nothing from a picture', { 'image/png': 'PNG' }, ''],
])('reads %s', async ([, contents, expected]) => {
  const item = { types: Object.keys(contents), getType: async (type: string) => new Blob([contents[type] ?? '']) }
  expect(await readClipboard({ read: async () => [item as unknown as ClipboardItem] })).toBe(expected)
  expect(pastedText({ getData: (type) => contents[type === 'text' ? 'text/plain' : type] ?? '' })).toBe(expected)
})

it('reads nothing if the clipboard is refused or missing', async () => {
  expect(await readClipboard({ read: () => Promise.reject(new DOMException('', 'NotAllowedError')) })).toBe('')
  expect(await readClipboard(undefined)).toBe('')
})
