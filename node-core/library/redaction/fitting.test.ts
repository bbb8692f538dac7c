/** A stand-in leaves the code and Markdown around it intact. */
import { expect, it } from 'vitest'
import { type RedactOptions, redact } from './redact.ts'

async function hidden(text: string, options: RedactOptions = {}): Promise<string | undefined> {
  const fields = [{ text: 'My friend Priya Raman (priya.raman@mail.example.org) wrote this.' }, { text }]
  return (await redact(fields, { hidePersonal: true, region: 'US', ...options })).texts[1]
}
const block = (language: string, code: string): string => `\`\`\`${language}\n${code}\n\`\`\``
const NAME = '[redacted name 1]'

it.each([
  [
    'python',
    'def greet_priya(x):\n  print("Hi Priya") # for Priya',
    `def greet_redacted_name_1(x):\n  print("Hi ${NAME}") # for ${NAME}`,
  ],
  ['python', 'priya = 1\nprint(f"{priya}")', 'redacted_name_1 = 1\nprint(f"{redacted_name_1}")'],
  [
    'sql',
    "SELECT priya_total FROM priya WHERE a = 'Priya'",
    `SELECT redacted_name_1_total FROM redacted_name_1 WHERE a = '${NAME}'`,
  ],
  ['', 'greet_priya()\nAsk Priya', `greet_redacted_name_1()\nAsk ${NAME}`],
  ['text', 'Ask Priya', `Ask ${NAME}`],
])('spells a hidden name in “%s” code as an identifier where one stands', async (language, code, expected) => {
  expect(await hidden(block(language, code))).toBe(block(language, expected))
})

it.each([
  ['Call `greet_priya()` for `Priya`', `Call \`greet_redacted_name_1()\` for \`${NAME}\``],
  ['[Priya](https://a.example/priya-raman)', `[${NAME}](https://a.example/redacted_name_1)`],
  ['[mail](mailto:priya.raman@mail.example.org)', '[mail](mailto:redacted_email)'],
  ['See https://a.example/priya/x', 'See https://a.example/redacted_name_1/x'],
  ['$$a \\\\ b^Priya$$', `$$a \\\\ b^{${NAME}}$$`],
  ['I earn $95,000 so $$x = 95000/12$$', 'I earn [redacted money detail 1] so $$x = 95000/[redacted money detail 2]$$'],
  ['My salary is $$95,000 \\times y$$', 'My salary is $$[redacted money detail 1] \\times y$$'],
  ['$$https://a.example/?token=abcDEF1234567890abcdef$$', '$$https://a.example/?token=[redacted secret]$$'],
])('keeps the links, formulas and inline code of %s', async (text, expected) => {
  expect(await hidden(text)).toBe(expected)
})

it.each([
  ['the [old barn](https://a.example) burned', 'barn](https://a.example) burned', 'the [old [redacted]]()'],
  ['the $$x$$ burned', 'the $$x$$ burned', '[redacted]'],
])('keeps the delimiters of what a phrase hides only in part: %s', async (text, phrase, expected) => {
  expect(await hidden(text, { redact: [phrase] })).toBe(expected)
})

it('shows no character of a password that looks like a formula’s delimiter', async () => {
  expect(await hidden('password: Tundra19pa$$\npassword: Otter27wo$$')).not.toContain('$')
})

it('marks a login as hidden in prose, and not in a prompt', async () => {
  expect(await hidden('Open /home/okonma/x and ask okonma about it.\nokonma@box:~$ ls')).toBe(
    'Open ~/x and ask [redacted user 1] about it.\nuser@box:~$ ls',
  )
})
