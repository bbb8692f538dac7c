/** `vivim share --file`. */
import { readFile, writeFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import { MIN_FILE_PASSPHRASE, suggestPassphrase } from '../../../contract/social/share-file.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { refuseExisting } from '../new-file.ts'
import { printResult } from '../social.ts'
import type { confirmContent } from './confirm.ts'
import { headingsOf } from './headings.ts'
import { namesAudience, type ShareValues } from './options.ts'

/** Rejects options that would silently have no effect. */
export function checkFileOptions(values: ShareValues, editing: boolean): void {
  const forFile = values.encrypt || values['encrypt-with'] !== undefined || values['with-name'] || values['with-invite']
  if (values.file === undefined) {
    if (forFile) throw new VivimError('bad-request', '--encrypt, --encrypt-with, --with-name and --with-invite need --file.')
    return
  }
  if (values.invite) {
    if (values.starts ?? values['max-views'] ?? values.consent ?? (values.ask.length > 0 || values.deny.includes('view')))
      throw new VivimError('bad-request', 'A file cannot wait for consent or a start time, or count views. Leave out --file.')
    return
  }
  const lists = [values.except, values.allow, values.deny, values.ask]
  const limited =
    values.starts ?? values.expires ?? values['max-views'] ?? values.consent ?? lists.some(({ length }) => length > 0)
  if (editing || namesAudience(values) || limited)
    throw new VivimError(
      'bad-request',
      'A file has no audience, expiry or permissions. Use “vivim share ID --file FILE” without them.',
    )
}

async function passphraseIn(path: string): Promise<string> {
  const text = await readFile(path, 'utf8').catch((cause: unknown) => {
    throw new VivimError('bad-request', `${path} cannot be read.`, { cause })
  })
  const passphrase = text.trim()
  if (passphrase.length < MIN_FILE_PASSPHRASE || passphrase.includes('\n'))
    throw new VivimError('bad-request', `The passphrase must be one line of at least ${MIN_FILE_PASSPHRASE} characters.`)
  return passphrase
}

export interface SavedFile {
  file: string
  bytes: number
  /** Set if it was generated. */
  passphrase: string | null
}

/** Checks the file's options before anything is shared. */
export async function prepareFile(
  values: ShareValues,
): Promise<{ passphrase: string | undefined; save(html: string): Promise<SavedFile> }> {
  const file = resolve(values.file ?? '')
  await refuseExisting(file)
  const own = values['encrypt-with'] === undefined ? undefined : await passphraseIn(values['encrypt-with'])
  const generated = values.encrypt && !own ? await suggestPassphrase() : undefined
  return {
    passphrase: own ?? generated,
    async save(html) {
      await writeFile(file, html, { flag: 'wx' })
      return { file, bytes: Buffer.byteLength(html), passphrase: generated ?? null }
    },
  }
}

export const savedLines = ({ file, passphrase }: SavedFile): string[] => [
  `Saved ${file}. A file cannot be revoked once you have sent it.`,
  ...(passphrase ? [`Passphrase: ${passphrase}`, 'Send the passphrase by another way than the file.'] : []),
]

/** `confirm` shows the preview, and returns what the user accepted. */
export async function saveAsFile(
  context: Context,
  values: ShareValues,
  source: ShareSource,
  confirm: (node: NodeClient) => ReturnType<typeof confirmContent>,
): Promise<0> {
  const { passphrase, save } = await prepareFile(values)
  return printResult(
    context,
    async (node, signal) => {
      const options = { passphrase, withName: values['with-name'], withInvite: values['with-invite'] }
      const headings = await headingsOf(node, values, source, signal)
      return await save(
        (await node.call('shares.file', { ...source, headings, ...options, ...(await confirm(node)) }, signal)).html,
      )
    },
    savedLines,
  )
}
