/** Invite codes. Only their hashes are stored. */

import { hash } from 'node:crypto'
import type { ContextWith } from '../../base/feature.ts'
import { DEFAULT_INVITE_DAYS, type HostingInvite, type hosting, MAX_INVITE_CODES } from '../../contract/api/hosting.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { toBase32 } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'

type InviteMethods = Pick<typeof hosting, 'hosting.create-invite' | 'hosting.invites' | 'hosting.revoke-invite'>

const selectUsable = 'SELECT id, note, quota, uses, used, created, expires FROM invite_code WHERE used < uses AND expires > ?'

/** People retype codes, so case, spaces and dashes do not count. */
const hashOf = (code: string): Uint8Array => hash('sha256', code.toLowerCase().replaceAll(/[\s-]/g, ''), 'buffer')

export function createInvites(
  { reader, writer, clock, random }: ContextWith<'clock' | 'random' | 'reader' | 'writer'>,
  publicUrl: () => string | undefined,
) {
  const list = () => reader.all<HostingInvite>(`${selectUsable} ORDER BY created DESC, id`, [clock.now()])
  const handlers: Handlers<InviteMethods> = {
    async 'hosting.create-invite'({ note, quota, uses, expires = clock.now() + DEFAULT_INVITE_DAYS * DAY }) {
      const created = clock.now()
      if (expires <= created) throw new VivimError('bad-request', 'expires: must be in the future.')
      if ((await list()).length >= MAX_INVITE_CODES)
        throw new VivimError('bad-request', `At most ${MAX_INVITE_CODES} invite codes can be open. Revoke one first.`)
      const id = toBase32(random(16))
      const code = toBase32(random(15)).replaceAll(/.{6}(?=.)/g, '$&-')
      await writer.execute([
        { sql: 'DELETE FROM invite_code WHERE expires <= ?', parameters: [created] },
        {
          sql: 'INSERT INTO invite_code (id, hash, note, quota, uses, used, created, expires) VALUES (?, ?, ?, ?, ?, 0, ?, ?)',
          parameters: [id, hashOf(code), note, quota, uses, created, expires],
        },
      ])
      return { id, note, quota, uses, used: 0, created, expires, code, link: `${publicUrl() ?? ''}/#join=${code}` }
    },
    'hosting.invites': async () => ({ items: await list(), next: null }),
    async 'hosting.revoke-invite'({ id }) {
      const [deleted] = await writer.execute([{ sql: 'DELETE FROM invite_code WHERE id = ?', parameters: [id] }])
      if (!deleted?.count) throw new VivimError('not-found', 'There is no such invite code.')
      return {}
    },
  }
  return {
    handlers,
    any: async (): Promise<boolean> => (await reader.get(`${selectUsable} LIMIT 1`, [clock.now()])) !== undefined,
    /** Error: `invite-invalid`. */
    async find(code: string): Promise<HostingInvite> {
      const invite = await reader.get<HostingInvite>(`${selectUsable} AND hash = ?`, [clock.now(), hashOf(code)])
      if (!invite) throw new VivimError('invite-invalid')
      return invite
    },
    /** A statement that fails its transaction with `conflict` if no use is left. */
    use: (id: string) => ({
      sql: 'UPDATE invite_code SET used = used + 1 WHERE id = ? AND used < uses',
      parameters: [id],
      required: true,
    }),
    giveBack: (id: string) => ({ sql: 'UPDATE invite_code SET used = used - 1 WHERE id = ?', parameters: [id] }),
  }
}
export type Invites = ReturnType<typeof createInvites>
