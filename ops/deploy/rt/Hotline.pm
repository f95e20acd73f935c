# Makes Request Tracker 5 keep one ticket for each case that hotline bridge mails to it.
#
# Copy this file to RT/Interface/Email/Filter/Hotline.pm in RT's local library, on Debian
# /usr/local/share/request-tracker5/lib. Add this line to RT_SiteConfig, and restart RT:
#
#   Set(@MailPlugins, 'Filter::Hotline');
#
# The bridge's sender address needs the rights CreateTicket and ReplyToTicket in the queue.
package RT::Interface::Email::Filter::Hotline;

use strict;
use warnings;

use Role::Basic 'with';
with 'RT::Interface::Email::Role';

# RT finds a mail's ticket by a tag in the subject. The bridge cannot know the ticket's number, so
# the tag is added here. RT then checks the sender's rights as for any other reply.
sub BeforeDecode {
    my %args = @_;
    my $head = $args{Message}->head;

    # A mail's own id is known if the bridge was stopped just after sending it.
    for my $field (qw(References Message-ID)) {
        my ($id) = ($head->get($field) // '') =~ /<(hotline\.[0-9a-f]{64}\@[^>]+)>/ or next;
        my $ticket = ticket_with_mail($id) or next;
        $head->replace(Subject => RT::Interface::Email::AddSubjectTag($head->get('Subject') // '', $ticket));
        return;
    }
    return;
}

# ticket_with_mail returns the ticket that has the mail with a Message-ID, or nothing.
sub ticket_with_mail {
    my $id    = shift;
    my $mails = RT::Attachments->new(RT->SystemUser);
    $mails->Limit(FIELD => 'MessageId', VALUE => $id, CASESENSITIVE => 1);
    $mails->OrderBy(FIELD => 'id');
    while (my $mail = $mails->Next) {
        my $transaction = $mail->TransactionObj;
        next unless $transaction->ObjectType eq 'RT::Ticket';
        my $ticket = RT::Ticket->new(RT->SystemUser);
        $ticket->Load($transaction->ObjectId);    # follows a merge
        return $ticket if $ticket->Id && $ticket->Status ne 'deleted';
    }
    return;
}

1;
