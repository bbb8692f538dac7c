import { useState } from 'react'
import { useLocation } from 'wouter'
import { chats } from '../../../node-core/contract/api/social/chats.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { InputError } from '../../components/errors.ts'
import { shortHandle } from '../../components/format/short-handle.ts'
import { Checkbox, Field, TextArea } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import { PagedList } from '../../components/social/controls.tsx'
import { PersonRow } from '../../components/social/people/person.tsx'
import { PersonPicker } from '../../components/social/people/person-picker.tsx'
import social from '../../components/social/social.module.css'
import { NetworkOff } from '../../components/social/social-page.tsx'
import { usePages } from '../../queries/social.ts'

export function NewChat({ close }: { close: () => void }) {
  const text = useText()
  const [, navigate] = useLocation()
  const [group, setGroup] = useState(false)
  const following = usePages(people['people.list'], { relation: 'following' })
  const contacts = { ...following, items: following.items?.filter(({ vivim, deltaChat }) => vivim || (deltaChat && !group)) }
  function show(path: string): void {
    close()
    navigate(path)
  }
  return (
    <Modal title={text(group ? 'chat.new.group' : 'chat.new')} close={close}>
      <NetworkOff />
      {group ? (
        <Form
          key="group"
          submit={text('chat.create')}
          action={async (call, field, data) => {
            const members = [...data.getAll('member').map(String), ...field('others').split(/\s+/).filter(Boolean)]
            if (members.length === 0) throw new InputError(text('chat.create.nobody'))
            return await call(chats['chats.create'], { name: field('name'), members })
          }}
          keep
          method={chats['chats.create']}
          done={({ id }) => show(`/messages/${id}`)}
        >
          <Field label={text('chat.name')} name="name" required />
          <PagedList pages={contacts}>
            {({ id, name, handle }) => <Checkbox key={id} name="member" value={id} label={`${name} (${shortHandle(handle)})`} />}
          </PagedList>
          <TextArea label={text('chat.others')} name="others" autoCapitalize="none" />
        </Form>
      ) : (
        <>
          <PersonPicker label={text('chat.start')} pick={({ id }) => show(`/messages?${new URLSearchParams({ to: id })}`)} />
          <PagedList pages={contacts}>
            {(person) => (
              <PersonRow key={person.id} person={person}>
                <Button onClick={() => show(`/messages?${new URLSearchParams({ to: person.id })}`)}>
                  {text('chat.message')}
                </Button>
              </PersonRow>
            )}
          </PagedList>
        </>
      )}
      <div className={social.row}>
        <Button onClick={() => setGroup(!group)}>{text(group ? 'chat.new' : 'chat.new.group')}</Button>
        <Button onClick={close}>{text('app.cancel')}</Button>
      </div>
    </Modal>
  )
}
