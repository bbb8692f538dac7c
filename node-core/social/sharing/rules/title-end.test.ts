import { expect, it } from 'vitest'
import { withoutHiddenEnd } from './title-end.ts'

const ended = (title: string, text: string, redacted: string) =>
  withoutHiddenEnd({ text: title, redacted: title }, [{ text, redacted }])?.redacted

it.each([
  ['three dots', 'Call +1 415...', 'Call +1 415 555 0134', 'Call [redacted phone]', 'Call…'],
  ['no sign of its cut', 'Call +1 415 55', 'Call +1 415 555 0134', 'Call [redacted phone]', 'Call…'],
  [
    'none of the prompt’s emphasis',
    'Call now +1 415…',
    '**Call**  now +1 415 555 0134',
    '**Call**  now [redacted phone]',
    'Call now…',
  ],
  ['no spaces', '電話は090-1234…', '電話は090-1234-5678です', '電話は[redacted phone]です', '電話は…'],
  ['nothing else', '+1 415…', '+1 415 555 0134', '[redacted phone]', ''],
])('drops half a phone number from a title that has %s', (_, title, text, redacted, expected) => {
  expect(ended(title, text, redacted)).toBe(expected)
})

it('leaves a title alone if the hidden detail comes after its end', () => {
  expect(ended('Call her…', 'Call her on +1 415 555 0134', 'Call her on [redacted phone]')).toBeUndefined()
})

it('leaves a title alone that quotes no text', () => {
  expect(ended('Area code 415', 'Call +1 415 555 0134', 'Call [redacted phone]')).toBeUndefined()
})
