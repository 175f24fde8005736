image: registry.example/shop:1.4.2
replicas: 2
databaseSize: 10Gi
uploads: true
