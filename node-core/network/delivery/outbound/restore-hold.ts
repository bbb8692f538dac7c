/** The user may have taken back a message after the backup in which it was still queued. So it waits until they confirm the restore. */
import type { Records } from '../../../base/records/index.ts'
import { type Message, outboxMessages } from './outbox-records.ts'

/** These messages repair member lists, keys and addresses, which new posts and messages need. */
const isRepair =
  /^(circle\.(?!invite$|anonymous-post$|report$).*|chats\.(update|join|resend)|catch-up\.summary|delivery\.(card|ask))$/

/** `backup` is the time of the backup that awaits confirmation, if any. */
export const isHeldByRestore = ({ type, time, written = time, lasting, urgent }: Message, backup: number | undefined): boolean =>
  backup !== undefined && written <= backup && !lasting && !urgent && !isRepair.test(type)

/** Callers share the result. */
export const messagesHeldByRestore = async (records: Records, backup: number | undefined): Promise<Message[]> =>
  backup === undefined
    ? []
    : await records.cached([outboxMessages], `held ${backup}`, async () =>
        (await records.all(outboxMessages)).flatMap(({ value }) =>
          value.to.length > 0 && isHeldByRestore(value, backup) ? value : [],
        ),
      )

/** Whether one of the messages `ids` is held for `who`, who may therefore never have read its text. */
export const isHeldFor = async (
  records: Records,
  backup: number | undefined,
  ids: readonly string[],
  who: string,
): Promise<boolean> => (await messagesHeldByRestore(records, backup)).some(({ id, to }) => ids.includes(id) && to.includes(who))
