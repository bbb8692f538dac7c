/** Invites that lead to a share, as a link or inside the share's HTML file. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { MAX_PASTED_LENGTH } from '../../social/invite-text.ts'
import { inviteFailures, invites } from './invites.ts'
import { share, sharedAgain, shareInput, shares } from './shares.ts'

const access = { callers: 'session', capability: 'share' } as const
const { 'invites.create': create, 'invites.accept': accept } = invites

export const shareInvites = defineMethods({
  'shares.invite': {
    ...access,
    http: 'POST /api/v1/shares/invite',
    summary: 'Shares content, and makes a one-time invite that leads to it. The policy need not name anyone else.',
    kind: 'json',
    reads: 'library',
    input: z.strictObject({ ...shareInput, from: sharedAgain, ...create.input.shape }),
    output: share.extend({ invite: create.output }),
    errors: ['profile-needed', 'not-found', 'one-audience', 'conflict', 'too-large'],
  },
  'shares.invite-file': {
    ...access,
    http: 'POST /api/v1/shares/invite-file',
    summary: 'Returns the share that an unused invite leads to as one signed HTML file, with the invite inside.',
    kind: 'json',
    reads: 'nothing',
    input: shares['shares.file'].input
      .pick({ passphrase: true, language: true })
      .extend({ link: z.string().max(MAX_PASTED_LENGTH).describe('From `shares.invite`.') }),
    output: shares['shares.file'].output,
    errors: ['not-found', 'conflict', 'too-large', 'invite-missing', 'invite-incomplete', 'invite-damaged', ...inviteFailures],
  },
  'shares.accept-file': {
    ...access,
    http: 'POST /api/v1/shares/accept-file',
    summary: 'Accepts the invite in a shared HTML file, and puts the file’s post in the feed.',
    kind: 'upload',
    reads: 'nothing',
    input: accept.input.pick({ ask: true }),
    output: accept.output,
    errors: [...accept.errors, 'file-altered', 'file-encrypted', 'file-without-invite'],
  },
})
