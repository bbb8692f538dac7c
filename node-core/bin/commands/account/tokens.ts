/** `vivim token`: creates, lists and revokes API tokens. */

import { allTokenScopes } from '../../../contract/api/tokens.ts'
import { VivimError } from '../../../contract/errors.ts'
import { type Command, command } from '../../cli/arguments.ts'
import { formatDateTime, oneLine } from '../../cli/format.ts'
import { limitOptions, readsOf } from '../../cli/limit-options.ts'
import { findCircle } from '../../cli/social.ts'
import { unknownTagWarning } from '../../cli/unknown-tags.ts'
import { duration } from '../../cli/values/durations.ts'
import type { Validator } from '../../cli/values/validators.ts'
import type { NodeClient } from '../../client/client.ts'

const scope: Validator<string[]> = {
  what: 'read, write, share, messages, add or upload',
  parse(text) {
    const names = text.split(',')
    return names.every((one) => allTokenScopes.some((known) => known === one)) ? names : undefined
  },
}

export const showSecretsOption = {
  'show-secrets': { type: 'boolean', summary: 'gives the assistant passwords and tokens, which are otherwise removed' },
} as const

export const accessOptions = {
  ...showSecretsOption,
  ...limitOptions,
} as const

const circlesOf = async (node: NodeClient, names: readonly string[], signal: AbortSignal): Promise<string[] | undefined> =>
  names.length > 0 ? await Promise.all(names.map((name) => findCircle(node, name, signal))) : undefined

const create = command({
  name: 'token create',
  summary: 'creates an API token and prints it once',
  words: 'NAME',
  least: 1,
  most: 1,
  options: {
    scope: {
      type: 'string',
      multiple: true,
      value: 'SCOPE',
      takes: scope,
      summary: 'read (default), write, share, messages; or upload or add alone',
    },
    expires: {
      type: 'string',
      value: 'DURATION',
      takes: duration,
      summary: 'how long it is valid, like 30d (default: until revoked)',
    },
    ...accessOptions,
  },
  examples: [
    ['token create scripts --scope write --expires 90d', 'can read and write for 90 days'],
    ['token create server --scope upload', 'can only send conversations, as “vivim import --to” does'],
  ],
  async run({ values, words: [name = ''], context: { terminal, signal, connect } }) {
    const asked = values.scope.flat()
    const scopes = allTokenScopes.filter(
      (one) => asked.includes(one) || (one === 'read' && !asked.includes('add') && !asked.includes('upload')),
    )
    const expires = values.expires === undefined ? null : Date.now() + values.expires
    await using node = await connect()
    const created = await node.call(
      'tokens.create',
      {
        name,
        scopes,
        expires,
        reads: readsOf(values.reads),
        tags: [...values.tag],
        projects: [...values.project],
        circles: await circlesOf(node, values.circle, signal),
        showSecrets: values['show-secrets'] || undefined,
      },
      signal,
    )
    for (const tag of created.unknownTags ?? []) terminal.say(unknownTagWarning(tag))
    if (terminal.json) terminal.printJson(created)
    else terminal.print(created.token)
    return 0
  },
})

const list = command({
  name: 'token list',
  summary: 'lists API tokens',
  options: {},
  examples: [['token list', 'with scopes, expiry and last use']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const page = await node.call('tokens.list', {}, signal)
    if (terminal.json) terminal.printJson(page)
    else
      for (const { id, name, scopes, secretLinks, reads, expires, lastUsed } of page.items) {
        const used = lastUsed === null ? 'never used' : `used ${formatDateTime(lastUsed)}`
        terminal.print(
          `${id}  ${scopes.join()}${secretLinks ? ' (secret links)' : ''}${reads === 'sessions' ? ' (sessions)' : ''}  ${used}  ${expires === null ? 'no expiry' : `until ${formatDateTime(expires)}`}  ${oneLine(name)}`,
        )
      }
    return 0
  },
})

const revoke = command({
  name: 'token revoke',
  summary: 'revokes an API token',
  words: 'ID|NAME',
  least: 1,
  most: 1,
  options: {},
  examples: [['token revoke scripts', 'takes effect at once']],
  async run({ words: [given], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const [found, other] = (await node.call('tokens.list', {}, signal)).items.filter(
      ({ id, name }) => id === given || name === given,
    )
    if (!found) throw new VivimError('not-found', 'There is no such token. “vivim token list” shows them.')
    if (other) throw new VivimError('bad-request', 'Several tokens have that name. Give the id.')
    await node.call('tokens.revoke', { token: found.id }, signal)
    if (terminal.json) terminal.printJson({ id: found.id })
    else terminal.print('Revoked.')
    return 0
  },
})

export const tokenCommands: readonly Command[] = [create, list, revoke]
