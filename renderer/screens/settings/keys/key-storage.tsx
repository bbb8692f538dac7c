import { useState } from 'react'
import type { KeyStorageInfo } from '../../../../node-core/contract/desktop/shell-keys.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Form } from '../../../components/forms/form.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import { Actions, HelpText, PageSection } from '../../../components/parts.tsx'
import { useHostRead } from '../../../queries/host.ts'
import { isUsable, NewPassphrase, noSecret, PasswordField } from '../../locked/passphrase-form.tsx'
import { useKeychainName } from './keychain-name.ts'

type Task = 'passphrase' | 'os' | 'file'

/** Shows and changes where the desktop app stores keys. */
export function KeyStorage() {
  const text = useText()
  const { data: about, error, refetch } = useHostRead('keys.about')
  const [task, setTask] = useState<Task>()
  const name = useKeychainName(about?.name ?? '')
  if (error) return <ErrorNotice error={error} />
  if (!about) return null
  const how = about.place === 'os' ? 'os' : about.typed ? 'typed' : 'made'
  const offered: readonly Task[] = about.place === 'os' ? ['file'] : ['passphrase', 'os']
  return (
    <PageSection title={text('settings.keys.place')}>
      <p>{text(`settings.keys.place.${how}`, { keychain: name })}</p>
      {task === undefined ? (
        <Actions>
          {offered.map((one) => (
            <Button key={one} onClick={() => setTask(one)}>
              {text(`settings.keys.place.to.${one}`)}
            </Button>
          ))}
        </Actions>
      ) : (
        <TaskForm task={task} about={about} reload={refetch} close={() => setTask(undefined)} />
      )}
    </PageSection>
  )
}

/** The form for one change. Does not ask for a generated passphrase. */
function TaskForm({ task, about, reload, close }: { task: Task; about: KeyStorageInfo; reload(): unknown; close(): void }) {
  const text = useText()
  const host = useHost()
  const [current, setCurrent] = useState('')
  const [secret, setSecret] = useState(noSecret)
  const asks = task !== 'file' && about.typed
  const makes = task !== 'os'
  const ready = (!asks || current !== '') && (!makes || isUsable(secret))
  return (
    <Form
      submit={text(`settings.keys.place.to.${task}`)}
      disabled={!ready}
      action={() => {
        const [given, { next }] = [asks ? { current } : {}, secret]
        setCurrent('')
        setSecret(noSecret)
        if (task === 'passphrase') return host.call('keys.change-passphrase', { ...given, next }).finally(reload)
        return host.call('keys.move', task === 'os' ? { to: task, ...given } : { to: task, next }).finally(reload)
      }}
      done={close}
      buttons={<Button onClick={close}>{text('app.cancel')}</Button>}
    >
      <HelpText>{text(`settings.keys.place.to.${task}.text`)}</HelpText>
      {asks && <PasswordField label={text('settings.keys.place.current')} value={current} change={setCurrent} />}
      {makes && <NewPassphrase value={secret} change={setSecret} />}
      {task === 'file' && (
        <Notice>
          <p>{text('settings.keys.place.remember')}</p>
        </Notice>
      )}
    </Form>
  )
}
