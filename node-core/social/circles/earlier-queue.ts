/** Stored outbox messages name no group up to release 0.3.0, and anonymous posts up to 0.4.0. The send gate needs it. */
import { z } from 'zod'
import type { GroupOfEarlier } from '../../network/delivery/index.ts'
import { circleIdOf } from './store.ts'

const GROUP_FIELDS: Partial<Record<string, string>> = {
  'post.group': 'circle',
  'chats.data': 'chat',
  'chats.first': 'chat',
  'circle.anonymous-post': 'nonce',
}

export const groupOfEarlier: GroupOfEarlier = (account, { type, body }) => {
  const field = GROUP_FIELDS[type]
  const value = field && z.object({ [field]: z.string() }).safeParse(body()).data?.[field]
  return value && field === 'nonce' ? circleIdOf(account, value) : value
}
