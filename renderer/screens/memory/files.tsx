/** Whether VIVIM keeps the memory files of this computer's agents. */
import { type MemoryFiles, memory } from '../../../node-core/contract/api/library/memory.ts'
import { useText } from '../../app/language/language.tsx'
import type { Call } from '../../client.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Switch } from '../../components/forms/switch.tsx'
import { Notice } from '../../components/notice.tsx'
import css from './memory.module.css'

const keep = (call: Call, on: boolean) => call(memory['memory.keep-files'], { on })

export function FilesQuestion({ paths }: { paths: readonly string[] }) {
  const text = useText()
  return (
    <section className={css.section}>
      <h2>{text('memory.files.question')}</h2>
      <p>{text('memory.files.more')}</p>
      <Disclosure title={text('memory.files.found')}>
        {paths.map((path) => (
          <small key={path} className={css.path}>
            <bdi>{path}</bdi>
          </small>
        ))}
      </Disclosure>
      <div className={css.buttons}>
        <ActionButton kind="primary" label={text('memory.files.yes')} action={(call) => keep(call, true)} />
        <ActionButton label={text('memory.files.no')} action={(call) => keep(call, false)} />
      </div>
    </section>
  )
}

export function FilesSetting({ files: { state, skipped } }: { files: MemoryFiles }) {
  const text = useText()
  return (
    <div className={css.section}>
      <Switch label={text('memory.files')} more={text('memory.files.more')} checked={state === 'on'} save={keep} />
      {skipped.length > 0 && (
        <Notice kind="warning">
          {skipped.map(({ path, reason }) => (
            <p key={path} className={css.skipped}>
              {text(`memory.skipped.${reason}`)} <bdi>{path}</bdi>
            </p>
          ))}
        </Notice>
      )}
      {state === 'on' && (
        <div className={css.buttons}>
          <ActionButton label={text('memory.files.now')} action={(call) => keep(call, true)} confirm={() => text('app.done')} />
        </div>
      )}
    </div>
  )
}
