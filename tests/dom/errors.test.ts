import { createIntl } from 'react-intl'
import { expect, it } from 'vitest'
import { circles } from '../../node-core/contract/api/social/circles.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { requestJson } from '../../renderer/client.ts'
import { explain } from '../../renderer/components/errors.ts'
import { loadMessages } from '../../renderer/messages/index.ts'

async function explained(error: unknown, language: 'en' | 'de' = 'en') {
  const intl = createIntl({ locale: language, messages: await loadMessages(language) })
  document.documentElement.lang = language
  return explain(error, (id, values) => intl.formatMessage({ id }, values))
}

it.each([
  ['bad-request', 'path: must be absolute.', 'Enter the whole path, such as /home/you/Backups.'],
  ['forbidden', 'This person does not accept calls or files from you.', 'This person does not accept calls or files from you.'],
  ['bad-request', 'A reason without a translation.', 'A reason without a translation.'],
] as const)('gives only the reason for the error %s “%s”', async (code, detail, words) => {
  expect(await explained(new VivimError(code, detail))).toEqual({ words })
})

it('gives no advice about permissions for a refusal that has another reason', async () => {
  const detail = 'A reason without a translation.'
  expect(await explained(new VivimError('forbidden', detail), 'de')).toEqual({ words: 'Das ist nicht erlaubt.', detail })
})

it.each([
  [' ', 'Ein Pflichtfeld ist leer.'],
  ['x'.repeat(201), 'Zu lang: Die Grenze liegt bei 200 Zeichen.'],
])('translates the schema’s refusal of a name', async (name, words) => {
  const refuse = async () => Response.json({ code: 'bad-request', detail: 'name: is wrong.' }, { status: 400 })
  const error = await requestJson(refuse, circles['circles.create'], { name }).catch((cause) => cause)
  expect(await explained(error, 'de')).toEqual({ words })
})
