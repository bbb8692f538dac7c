import { type ReactNode, useState } from 'react'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { type Block, heading, paragraph, strong } from '../../../../node-core/text/markdown-nodes.ts'
import { useClient } from '../../../app/client-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { errorText } from '../../../components/errors.ts'
import { Confirm } from '../../../components/overlays/confirm.tsx'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { useTitle } from '../../../queries/library/first-words.ts'
import type { UnitPath } from '../../../queries/library/units.ts'
import { useAnnounce } from '../announce.tsx'
import type { SelectedUnit } from '../markdown-text.ts'
import { useSpeaker } from '../transcript/speaker.ts'
import { blocksOf, copyRich, richTextOf } from './clipboard.ts'
import { readSaid } from './said.ts'
import { saveMarkdown } from './save-markdown.ts'

export interface Copying {
  units(units: readonly SelectedUnit[] | Promise<readonly SelectedUnit[]>): void
  /** Copies the whole branch, with its title and speakers. */
  all(): void
  save(): void
  /** The dialog that offers a file for what is too long to copy. */
  readonly offer: ReactNode
}

/** `shown` applies the user's edits. */
export function useCopy(conversation: Conversation, path: UnitPath, shown: (one: SelectedUnit) => SelectedUnit): Copying {
  const text = useText()
  const client = useClient()
  const announce = useAnnounce()
  const speaker = useSpeaker(conversation)
  const title = useTitle(conversation.id, conversation.title)
  const [isTooLong, setTooLong] = useState(false)
  const failed = (error: unknown): void => announce(errorText(error, text))
  const copy = (blocks: Promise<Block[]>, confirmation: string): void =>
    void copyRich(blocks.then(richTextOf)).then(
      (done) => announce(done ? confirmation : text('app.copy.refused')),
      (error: unknown) => (isVivimError(error, 'too-large') ? setTooLong(true) : failed(error)),
    )

  async function allBlocks(): Promise<Block[]> {
    // biome-ignore lint/plugin: reads the messages to copy.
    const said = await readSaid(client.call, path, 0)
    const blocks: Block[] = [heading(1, title)]
    let last: string | undefined
    for (const [head, units] of Map.groupBy(said, (one) => one.head)) {
      const name = speaker(head)
      if (name !== last) blocks.push(paragraph(strong(name)))
      last = name
      blocks.push(...blocksOf(units.map(shown)))
    }
    return blocks
  }
  function save(): void {
    setTooLong(false)
    saveMarkdown(client, conversation.id, title).catch(failed)
  }
  return {
    units: (units) =>
      copy(
        Promise.resolve(units).then((some) => blocksOf(some.map(shown))),
        text('reader.copied'),
      ),
    all() {
      announce(text('reader.copying'))
      copy(allBlocks(), text('reader.copied.all'))
    },
    save,
    offer: isTooLong && (
      <Confirm title={text('reader.copy.long')} action={text('reader.markdown')} confirm={save} close={() => setTooLong(false)}>
        {text('reader.copy.long.text')}
      </Confirm>
    ),
  }
}
