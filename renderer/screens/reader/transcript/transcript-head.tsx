import { useRef } from 'react'
import { useText } from '../../../app/language/language.tsx'
import { Empty } from '../../../components/empty.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import type { Conversation } from '../../../queries/library/conversation.ts'
import type { LoadedUnits } from '../../../queries/library/units.ts'
import type { Editor } from '../actions.ts'
import { Head } from '../header/head.tsx'
import { HeadAnnotations } from '../header/head-annotations.tsx'
import type { Annotations } from '../use-annotations.ts'
import { Lines } from './unit-row.tsx'

/** The header, plus loading, empty and error states. */
export function TranscriptHead(props: {
  conversation: Conversation
  units: LoadedUnits
  /** Undefined only before the first load, so later loads do not change the header. */
  total: number | undefined
  annotations: Annotations
  editor: Editor | undefined
  editing: boolean
  edit: (editing: boolean) => void
  /** Whether the URL names a missing unit. */
  goneUnit: boolean
}) {
  const { conversation, units, total, annotations, editor, editing, edit, goneUnit } = props
  const text = useText()
  const title = useRef<HTMLHeadingElement>(null)
  const failed = total === undefined && units.error
  return (
    <>
      <Head
        conversation={conversation}
        editing={editing}
        edit={(next) => {
          edit(next)
          // The title remounts on the next frame.
          if (!next) requestAnimationFrame(() => title.current?.focus({ preventScroll: true }))
        }}
        titleRef={title}
      >
        <HeadAnnotations conversation={conversation} annotations={annotations} editor={editor} title={title} />
      </Head>
      {goneUnit && <Notice kind="warning">{text('reader.unit-gone')}</Notice>}
      {failed && <ErrorNotice error={failed} again={units.again} />}
      {total === 0 && <Empty title={text('reader.empty.title')}>{text('reader.empty.text')}</Empty>}
      {total === undefined && !failed && [5, 2, 4, 1].map((seed) => <Lines key={seed} seed={seed} />)}
    </>
  )
}
