# Ends when the workers can log in. Only the first start, or a new connect.password, needs the password of admin.
admin() { ottla "$@" --sasl-username admin --sasl-password-file /etc/ottla-admin/admin.password; }
group=${OTTLA_CONNECT_GROUP:-connect}
password="--new-password-file=$OTTLA_SASL_PASSWORD_FILE"
grant() {
  admin acl grant connect --operation all --prefix --key "/connect/$group/" --topic "$group-" --group "$group-" --transactional-id "$group-" &&
    admin acl grant connect --operation all --key "/connect-keys/$group"
}
until ottla topic list >/dev/null; do
  # The user comes last, so a login proves that the rights exist.
  grant &&
    { admin user create connect "$password" || admin user password connect "$password"; } ||
    sleep 2
done
# The group may have changed since the user was created.
[ "$group" = connect ] || grant || echo "The user connect may lack the rights for the group $group."
