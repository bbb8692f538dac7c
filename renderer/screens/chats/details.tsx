/** A chat's members, safety numbers and settings. */
import { useLocation } from 'wouter'
import { type Chat, chats } from '../../../node-core/contract/api/social/chats.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Field } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import { PersonRow } from '../../components/social/people/person.tsx'
import { PersonPicker } from '../../components/social/people/person-picker.tsx'
import social from '../../components/social/social.module.css'
import { useRead } from '../../queries/social.ts'
import css from './chats.module.css'

export function Details({ chat, close }: { chat: Chat; close: () => void }) {
  const text = useText()
  const [, navigate] = useLocation()
  const { id, name, kind, state, members, manages } = chat
  return (
    <Modal title={name} close={close}>
      {members.map((member) => (
        <Member key={member.id} chat={chat} member={member} />
      ))}
      {manages && (
        <div>
          <Disclosure title={text('chat.add')}>
            <PersonPicker
              vivimOnly
              label={text('chat.add.submit')}
              exclude={members.map((member) => member.id)}
              action={(call, { id: who }) => call(chats['chats.add'], { chat: id, who })}
            />
          </Disclosure>
          <Disclosure title={text('chat.rename')}>
            <Form
              keep
              method={chats['chats.rename']}
              submit={text('social.save')}
              action={(call, field) => call(chats['chats.rename'], { chat: id, name: field('name') })}
            >
              <Field label={text('chat.name')} name="name" required defaultValue={name} />
            </Form>
          </Disclosure>
        </div>
      )}
      <div className={social.row}>
        <Button kind="primary" onClick={close}>
          {text('app.done')}
        </Button>
        <ActionButton
          label={text(chat.muted ? 'circles.chat.unmute' : 'circles.chat.mute')}
          action={(call) => call(chats['chats.mute'], { chat: id, muted: !chat.muted })}
        />
        {kind === 'group' && state === 'active' && (
          <ActionButton
            label={text('chat.leave')}
            warning={text('chat.leave.text')}
            action={(call) => call(chats['chats.leave'], { chat: id })}
          />
        )}
        <ActionButton
          label={text('chat.delete')}
          warning={text('chat.delete.text')}
          action={(call) => call(chats['chats.delete'], { chat: id })}
          done={() => navigate('/messages')}
        />
      </div>
    </Modal>
  )
}

function Member({ chat, member }: { chat: Chat; member: Person }) {
  const text = useText()
  const person = member.id as Did
  const { number, verified } = useRead(chats['safety-numbers.get'], { person }).data ?? {}
  if (member.deltaChat) return <PersonRow person={member} />
  return (
    <div>
      <PersonRow person={member}>
        {chat.owner === person && <span className={social.badge}>{text('chat.owner')}</span>}
        {verified && <span className={social.badge}>{text('chat.verified')}</span>}
        {chat.manages && (
          <ActionButton
            label={text('chat.remove')}
            warning={text('chat.remove.text', { name: member.name })}
            action={(call) => call(chats['chats.remove'], { chat: chat.id, who: person })}
          />
        )}
      </PersonRow>
      <Disclosure title={text('chat.safety')}>
        <p className={css.safety} dir="ltr">
          {number}
        </p>
        <p className={social.soft}>{text('chat.safety.text', { name: member.name })}</p>
        <div>
          <ActionButton
            label={text(verified ? 'chat.unverify' : 'chat.verify')}
            action={(call) => call(chats['safety-numbers.verify'], { person, verified: !verified })}
          />
        </div>
      </Disclosure>
    </div>
  )
}
