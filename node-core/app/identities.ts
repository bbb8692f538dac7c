/** What the user is called outside VIVIM: at login, in git and in their exports. Redaction looks for these names. */
import { readFile } from 'node:fs/promises'
import { homedir, userInfo } from 'node:os'
import { join } from 'node:path'
import type { ContextWith } from '../base/feature.ts'
import { attempt } from '../contract/attempt.ts'
import { createHolders } from '../library/imports/records.ts'
import type { SharingServices } from '../social/sharing/sharing.ts'

export async function readComputerUser(home = homedir()): Promise<{ login: string | undefined; names: string[] }> {
  const names: string[] = []
  for (const path of [join(home, '.gitconfig'), join(home, '.config', 'git', 'config')]) {
    // A file that is missing or unreadable names nobody.
    const config = await readFile(path, 'utf8').catch(() => '')
    for (const [section] of config.matchAll(/^[ \t]*\[(?:user|github)\][^[]*/gim))
      for (const [, value = ''] of section.matchAll(/^[ \t]*(?:name|email|user)[ \t]*=[ \t]*"?([^"#;\r\n]{1,200})/gim))
        names.push(value.trim())
  }
  return { login: attempt(() => userInfo().username), names }
}

export function createIdentities(context: ContextWith<'host' | 'storage'>): SharingServices['identityOf'] {
  const holdersOf = createHolders(context.reader, context.keysOf)
  let computer: ReturnType<typeof readComputerUser> | undefined
  return async (account) => {
    const holders = await holdersOf(context.accountOf(account).id)
    // The computer is the operator's, and says nothing about a hosted user.
    if (account !== context.host.first) return { login: undefined, names: holders }
    computer ??= readComputerUser()
    const { login, names } = await computer
    return { login, names: [...names, ...holders] }
  }
}
